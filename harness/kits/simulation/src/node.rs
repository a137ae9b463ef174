//! The wrapper around the user's node, which erases the types of its requests and outputs.

use std::any::Any;
use std::cell::Cell;
use std::marker::PhantomData;
use std::rc::Rc;

use sim::pair::with_inner_context;
use sim::{Context, Local, NodeId, Process};

use crate::system::{Code, Handle, Mode, Own};
use crate::value::{Output, Request, Simulated, Snapshot, Value};
use crate::watchdog::Running;

/// The most messages, timers and outputs of one handler. A loop that makes them would use up the memory long before the
/// watchdog notices it.
const MAX_EFFECTS: u32 = 20_000;

thread_local! {
    /// How many of them the running handler has made.
    static EFFECTS: Cell<u32> = const { Cell::new(0) };
    /// The [`Output::during_request`] of the running handler.
    static REQUEST: Cell<Option<u64>> = const { Cell::new(None) };
}

fn count_effect() {
    EFFECTS.set(EFFECTS.get() + 1);
    assert!(
        EFFECTS.get() <= MAX_EFFECTS,
        "one handler has made more than {MAX_EFFECTS} messages, timers and outputs, so it seems to loop"
    );
}

fn counted<T>(effect: T) -> T {
    count_effect();
    effect
}

/// The user's node.
#[derive(Clone, Hash)]
pub(crate) struct Wrapped<N>(N);

impl<N: Simulated> Wrapped<N> {
    pub fn code(configs: Vec<N::Config>) -> Code {
        sim::inspect::Probe::<N>(PhantomData).register();
        Code { nodes: |configs| Box::new(Self::host(configs)), configs: Rc::new(configs) }
    }

    pub fn host(configs: Vec<Handle>) -> Local<Own, Self> {
        let system = &configs[0];
        if system.conditions.is_empty() || system.mode == Mode::RealProcesses {
            return Local::new(configs, |_| Snapshot(None));
        }
        Local::new(configs, |node| Snapshot(Some(Value::of_node(node.0.clone()))))
    }

    fn handle(&mut self, context: &mut Context<'_, Self>, handler: impl FnOnce(&mut N, &mut Context<'_, N>)) {
        let system = context.config();
        let call = |node: &mut N| Self::call(context, |context| handler(node, context));
        if system.mode == Mode::Check { system.warnings.audit(&mut self.0, call) } else { call(&mut self.0) }
    }

    fn call<R>(context: &mut Context<'_, Self>, handler: impl FnOnce(&mut Context<'_, N>) -> R) -> R {
        let system = context.config();
        let configs: &Vec<N::Config> = system.code.configs.downcast_ref().expect("the system has nodes of this type");
        let config = &configs[context.me().index()];
        EFFECTS.set(0);
        REQUEST.set(None);
        let output = |output| counted(Output { value: Value::of(output), during_request: REQUEST.get() });
        with_inner_context(context, config, counted, counted, output, handler)
    }
}

impl<N: Simulated> Process for Wrapped<N> {
    type Message = N::Message;
    type Timer = N::Timer;
    type Config = Handle;
    type Input = Request;
    type Output = Output;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _running = Running::begin(format_args!("{}: boot()", context.me()));
        context.config().warnings.see_boot();
        Wrapped(Self::call(context, N::boot))
    }

    fn on_message(&mut self, from: NodeId, message: N::Message, context: &mut Context<'_, Self>) {
        let _running = Running::begin(format_args!("{}: on_message({from}, {message:?})", context.me()));
        self.handle(context, |node, context| node.on_message(from, message, context));
    }

    fn on_timer(&mut self, timer: N::Timer, context: &mut Context<'_, Self>) {
        let _running = Running::begin(format_args!("{}: on_timer({timer:?})", context.me()));
        context.config().warnings.see_timer(context.elapsed_ms());
        self.handle(context, |node, context| node.on_timer(timer, context));
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let _running = Running::begin(format_args!("{}: on_input({:?})", context.me(), request.value));
        let number = context.config().rejections.as_ref().map(|_| request.number);
        self.handle(context, |node, context| {
            REQUEST.set(number);
            node.on_input(request.value.data::<N::Input>().clone(), context);
        });
    }

    fn show_state_parts(&self, show: &mut dyn FnMut(&dyn Any)) {
        // A `Pair` shows only the node in it.
        show(&self.0);
        self.0.show_state_parts(show);
    }
}
