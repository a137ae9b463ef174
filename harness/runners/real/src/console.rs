//! The interactive console of a real cluster: it shows the outputs of the nodes, and executes typed commands.
//!
//! A node's *menu* is the list of requests that can be sent to it.
//!
//! The term *store* is defined in `real/src/lib.rs`.

use std::time::Duration;

use harness::processes::real::{Bytes, Client, RealFact, Store, TimedRealFact, Values};
use render::explain::list_in_words;
use report::{Style, Text};
use sim::NodeId;
use tokio::sync::mpsc::UnboundedReceiver;
use tokio::time::Instant;

use crate::cluster::{Cluster, DOWN_TIME, Event};
use crate::error::RunError;
use crate::redis::known_commands;
use crate::screen;
use crate::session::Session;

/// How often the client checks whether a request is due.
const TICK: Duration = Duration::from_millis(10);

const COMMANDS: &str = "\
Type `kill n1` (it is back after a second, as after any `kill -9` of its pid), `stop n1`, `start n1`, `status` or `help`. \
`reset n1` starts a stopped node with an empty disk. `quit` or Ctrl-C ends all nodes; their files stay.";

struct Console<'a> {
    cluster: &'a mut Cluster,
    session: Session,
    store: Option<Store>,
    /// The latest view of each node.
    views: Vec<Option<Bytes>>,
}

/// Runs until `quit` is typed, or all nodes have failed.
pub async fn run(
    cluster: &mut Cluster,
    client: Box<dyn Client>,
    store: Option<Store>,
    mut typed: UnboundedReceiver<String>,
) -> Result<(), RunError> {
    let views = vec![None; cluster.nodes().count()];
    let session = if store.is_some() { Session::unrecorded(client) } else { Session::recorded(client, cluster)? };
    let mut console = Console { cluster, session, store, views };
    // The first outputs of nodes are held back until the nodes have been listed.
    let mut early = Vec::new();
    let latest = Instant::now() + Duration::from_secs(10);
    let is_ready = |cluster: &Cluster| cluster.nodes().all(|node| cluster.is_up(node) || cluster.stays_down(node));
    while !is_ready(console.cluster) && Instant::now() < latest {
        match console.cluster.next(Instant::now() + TICK).await {
            Some(Event::Fact(fact)) => early.push(fact),
            Some(Event::Failed(error)) => return Err(error),
            Some(Event::Refused(node, why)) => return Err(RunError::Setup(console.cluster.files.describe(node, &why))),
            None => {}
        }
    }
    console.welcome();
    early.iter().for_each(|fact| console.observe(fact));
    loop {
        console.show_events().await?;
        if store.is_none() {
            console.session.send_due_requests(console.cluster, true)?;
        }
        match typed.try_recv().as_deref().map(str::trim) {
            Ok("quit" | "exit") => return Ok(()),
            Ok(line) => console.execute(line).unwrap_or_else(|why| screen::show(&Text::plain(&why))),
            Err(_) => {}
        }
    }
}

impl Console<'_> {
    /// Shows what happens during a tick.
    async fn show_events(&mut self) -> Result<(), RunError> {
        let until = Instant::now() + TICK;
        while let Some(event) = self.cluster.next(until).await {
            match event {
                Event::Fact(fact) => self.observe(&fact),
                Event::Failed(error) if self.cluster.nodes().all(|node| self.cluster.stays_down(node)) => {
                    return Err(match error {
                        RunError::Code(words) => {
                            RunError::Code(format!("{words}\nNo node is left, so this run is over."))
                        }
                        setup @ RunError::Setup(_) => setup,
                    });
                }
                Event::Failed(RunError::Code(words) | RunError::Setup(words)) => {
                    screen::paragraph(&format!("{words}\nIt stays down until you type `start` and its name.\n "));
                }
                Event::Refused(node, why) => screen::paragraph(&format!(
                    "{}\nIt stays down, and no file was changed. If you have moved or edited that one, put it back and \
                     type `start {node}`.\n\nOtherwise {}\n ",
                    self.cluster.files.describe(node, &why),
                    self.cluster.files.advise_reset(node)
                )),
            }
        }
        Ok(())
    }

    fn observe(&mut self, fact: &TimedRealFact) {
        let view = &mut self.views[fact.node.index()];
        for (tone, words) in self.session.client.words(view.as_ref(), &fact.sight) {
            self.cluster.log.line_rate_limited(fact.node, tone, &words);
        }
        match &fact.sight {
            RealFact::Shows(now) => *view = Some(now.clone()),
            RealFact::Crashed => *view = None,
            RealFact::Request(_) | RealFact::Output(_) | RealFact::Heard(..) => {}
        }
        if self.store.is_none() {
            self.session.observe(fact);
        }
    }

    fn welcome(&self) {
        let files = &self.cluster.files;
        let state = if files.are_old { "They go on from their files" } else { "They begin with empty files" };
        screen::paragraph(&format!("The nodes run. {state} in {}.\n ", files.folder.display()));
        screen::show(&self.cluster.status());
        if files.are_of_other_code {
            let words = "If a type on the disk has changed since, they may panic or read nonsense; `--fresh` begins with empty files.";
            screen::verdict(Style::Fault, "These files were written by other code.", words);
        }
        let restarted = self.cluster.restarted_against_the_contract();
        if !restarted.is_empty() {
            let title = format!(
                "The {} allows no crash of {}, but the end of the last run was one.",
                if files.is_project { "simulation" } else { "contract" },
                list_in_words(&restarted)
            );
            screen::verdict(
                Style::Fault,
                &title,
                "So right code may break a promise; `--fresh` begins with empty files.",
            );
        }
        self.help();
    }

    fn help(&self) {
        let port = self.cluster.redis_ports().first().map_or_else(|| "PORT".to_owned(), u16::to_string);
        screen::paragraph(&match self.store.map(|store| store.values) {
            Some(Values::Strings) => format!(
                "Any node answers {}. In another terminal:\n  redis-cli -p {port} set greeting hello\n  \
                 redis-benchmark -p {port} -t \"set,get\" -n 5000",
                known_commands(Values::Strings)
            ),
            Some(Values::Lists) => format!(
                "Any node answers {}. In another terminal, with bash or zsh:\n  \
                 printf 'multi\\nappend ann 1\\nappend joe 2\\nget ann\\nexec\\n' | redis-cli -p {port}",
                known_commands(Values::Lists)
            ),
            None => self.menus(),
        });
        screen::paragraph(&format!("{COMMANDS}\n "));
    }

    /// The menus as text. Nodes with the same menu are listed together.
    fn menus(&self) -> String {
        let menus: Vec<_> = self.cluster.nodes().map(|node| (node, self.session.client.menu(node))).collect();
        let Some((first, _)) = menus.iter().find(|(_, menu)| !menu.is_empty()) else {
            return "These nodes take no requests: kill one, and see how the others react.".to_owned();
        };
        let mut text = format!("Type a node and a number to send it a request, such as `{first} 1`.");
        for alike in menus.chunk_by(|one, other| one.1 == other.1).filter(|alike| !alike[0].1.is_empty()) {
            let names: Vec<String> = alike.iter().map(|(node, _)| node.to_string()).collect();
            text += &format!("\n  {}", names.join(", "));
            text.extend((1..).zip(&alike[0].1).map(|(number, words)| format!("\n    {number}  {words}")));
        }
        text
    }

    fn execute(&mut self, line: &str) -> Result<(), String> {
        match line.split_whitespace().collect::<Vec<_>>()[..] {
            [] => {}
            ["help"] => self.help(),
            ["status"] => screen::show(&self.cluster.status()),
            ["kill", name] => self.cluster.kill(self.running_node(name)?, Some(DOWN_TIME)),
            ["stop", name] => self.cluster.kill(self.node(name)?, None),
            ["start", name] if self.cluster.stays_down(self.node(name)?) => {
                self.cluster.kill(self.node(name)?, Some(Duration::ZERO));
            }
            ["start", name] => return Err(format!("{name} is already running, or about to start.")),
            ["reset", name] if self.cluster.stays_down(self.node(name)?) => {
                let reset = self.cluster.reset(self.node(name)?);
                reset.map_err(|error| format!("{name} can't be given an empty disk: {error}."))?;
            }
            ["reset", name] => return Err(format!("{name} is running, or about to start. Type `stop {name}` first.")),
            [name, item] if self.store.is_none() && self.node(name).is_ok() => {
                let node = self.running_node(name)?;
                let client = &self.session.client;
                let item = item.parse().ok().filter(|item| (1..=client.menu(node).len()).contains(item));
                let item: usize = item.ok_or_else(|| format!("That is not on the menu of {node}. `help` shows it."))?;
                self.session.choose(node, item - 1, self.cluster.now_us() / 1_000);
            }
            _ => return Err(format!("`{line}` is not a command here. `help` lists the commands.")),
        }
        Ok(())
    }

    fn node(&self, name: &str) -> Result<NodeId, String> {
        let node = self.cluster.nodes().find(|node| node.to_string() == name);
        node.ok_or_else(|| format!("There is no node `{name}`, only n1 to n{}.", self.views.len()))
    }

    fn running_node(&self, name: &str) -> Result<NodeId, String> {
        Some(self.node(name)?).filter(|node| self.cluster.is_up(*node)).ok_or_else(|| format!("{name} is down."))
    }
}
