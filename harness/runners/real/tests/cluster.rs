//! Real clusters: this program starts itself as the cluster, and that starts it as the nodes.
//!
//! Nothing here depends on how fast the machine is: a test waits for what has to come.

#[path = "cluster/ordered.rs"]
mod ordered;
#[path = "../../../../solutions/ch07-consensus/src/paxos.rs"]
mod paxos;
#[path = "../../../../solutions/ch07-consensus/src/replicated_kv.rs"]
mod solution;
#[path = "cluster/timers.rs"]
mod timers;

use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Lines, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, ChildStdout, Command, ExitCode, Stdio};
use std::time::Duration;

use ch07::replicated_kv::{self, Answer, Context, Index, Operation, Outcome, Replica, ReplicatedKv, Request};
use harness::exercise::Exercise;
use libtest_mimic::{Arguments, Trial};
use report::Text;
use report::run::{Load, Options};
use testkit::recorded;

fn main() -> ExitCode {
    if std::env::args().nth(1).is_some_and(|first| first == "cluster" || first == "node") {
        return real::main(exercise);
    }
    macro_rules! trials {
        ($($test:ident),+) => { vec![$(Trial::test(stringify!($test), || { $test(); Ok(()) })),+] };
    }
    let trials = trials![
        the_solution_is_linearizable_while_nodes_are_killed,
        replicas_that_answer_from_their_own_memory_are_caught,
        what_was_answered_outlives_the_cluster_and_no_node_does,
        a_store_goes_on_from_the_files_of_a_release,
        a_node_that_is_rolled_back_or_reset_stores_what_it_acknowledges,
        a_write_is_stored_whichever_files_of_its_node_are_older_copies,
        a_write_is_stored_after_a_reservation_is_lost_twice,
        a_node_refuses_the_journal_of_another_one,
        the_console_goes_on_with_new_ids_or_refuses_to_begin,
        the_console_skips_the_ids_that_a_release_may_have_used,
        timers_fire_in_the_order_of_their_deadlines_and_never_early,
        delays_reorder_messages_unless_the_links_are_ordered,
        a_damaged_journal_is_refused_and_the_advice_keeps_the_data,
        a_panic_is_shown_with_its_line_and_the_node_stays_down
    ];
    libtest_mimic::run(&Arguments { test_threads: Some(1), ..Arguments::from_args() }, trials).exit_code()
}

fn exercise(name: &str) -> Option<Exercise> {
    let node = match name {
        "paxos" => return Some(ch07::paxos::remote().with_node(ch07::paxos::serve::<paxos::Node>)),
        "unordered" => return Some(simulation::tools::for_run(name, ordered::simulation())),
        "ordered" => return Some(simulation::tools::for_run(name, ordered::simulation().ordered_links())),
        "solution" => replicated_kv::serve::<solution::Node>,
        "timers" => replicated_kv::serve::<timers::Probe>,
        _ => replicated_kv::serve::<Unreplicated>,
    };
    Some(replicated_kv::remote().with_node(node))
}

/// A wrong replica, which answers from its own memory. It panics when the key `todo` is read.
#[derive(Clone, Default, Hash)]
struct Unreplicated(BTreeMap<String, String>);

impl Replica for Unreplicated {
    type Entry = ();
    type State = ();
    type Message = ();
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Unreplicated::default()
    }

    fn on_entry(&mut self, _: Index, _: Option<()>, _: &mut Context<'_, Self>) {}

    fn on_state(&mut self, _: Index, (): (), _: &mut Context<'_, Self>) {}

    fn on_input(&mut self, Request { id, operation }: Request, context: &mut Context<'_, Self>) {
        let string = self.0.entry(operation.key().to_owned()).or_default();
        match operation {
            Operation::Get { key } if key == "todo" => todo!("this key"),
            Operation::Get { .. } => return context.output(Answer { id, outcome: Outcome::Value(string.clone()) }),
            Operation::Put { value, .. } => *string = value,
            Operation::Append { value, .. } => *string += &value,
        }
        context.output(Answer { id, outcome: Outcome::Done });
    }
}

impl ReplicatedKv for Unreplicated {
    fn applied(&self) -> Index {
        0
    }

    fn value(&self, _: &str) -> String {
        String::new()
    }
}

/// A running cluster. It exits when its standard input closes, so a failed test leaves no process behind.
struct Cluster {
    child: Child,
    lines: Lines<BufReader<ChildStdout>>,
    shown: String,
}

impl Cluster {
    fn start(exercise: &str, folder: &Path, load: Option<Load>) -> Cluster {
        let options = Options { exercise: exercise.to_owned(), folder: folder.to_owned(), load, ..Options::default() };
        Cluster::with(options)
    }

    fn with(options: Options) -> Cluster {
        // Any ports: other tests may be running.
        let options = serde_json::to_string(&Options { port: Some(0), ..options }).unwrap();
        let mut command = Command::new(std::env::current_exe().unwrap());
        command.env("COLUMNS", "60");
        let mut child =
            command.args(["cluster", &options]).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        Cluster { lines: BufReader::new(child.stdout.take().unwrap()).lines(), child, shown: String::new() }
    }

    fn next(&mut self) -> Option<String> {
        let text = serde_json::from_str::<Text>(&self.lines.next()?.unwrap()).unwrap().to_plain();
        self.shown += &format!("{text}\n");
        Some(text)
    }

    /// The next thing that it shows with these words in it.
    fn wait_for_output(&mut self, words: &str) -> String {
        let found = std::iter::from_fn(|| self.next()).find(|text| text.contains(words));
        found.unwrap_or_else(|| panic!("no `{words}` in:\n{}", self.shown))
    }

    fn type_line(&mut self, line: &str) {
        writeln!(self.child.stdin.as_ref().unwrap(), "{line}").unwrap();
    }

    fn stop(&mut self, node: &str) {
        self.type_line(&format!("stop {node}"));
        self.wait_for_output(&format!("{node} was killed, and stays down"));
    }

    /// Connections to the ports of Redis, once all nodes are up.
    fn connections(&mut self) -> Vec<TcpStream> {
        self.connections_to(3)
    }

    /// Connections to the ports of Redis, once so many nodes are up.
    fn connections_to(&mut self, nodes: usize) -> Vec<TcpStream> {
        loop {
            self.type_line("status");
            let status = self.wait_for_output("  n3 ");
            let ports = status.lines().filter_map(|line| line.split_once("redis-cli -p ")?.1.parse::<u16>().ok());
            let connections: Vec<_> = ports.map(|port| TcpStream::connect(("127.0.0.1", port)).unwrap()).collect();
            if connections.len() == nodes {
                return connections;
            }
            std::thread::sleep(Duration::from_millis(100));
        }
    }

    /// Writes a value at n1, and reads it at n2. Several times, because at first n1's clients repeat their last requests.
    #[track_caller]
    fn writes_and_reads(&mut self, value: &str) {
        let connections = self.connections();
        for round in 0..3 {
            assert_eq!(send_command(&connections[0], &format!("SET key {value}{round}")), "+OK");
            assert_eq!(send_command(&connections[1], "GET key"), format!("{value}{round}"));
        }
    }

    #[track_caller]
    fn quit(mut self) {
        self.type_line("quit");
        self.ends_with(0, "");
    }

    #[track_caller]
    fn ends_with(mut self, status: i32, words: &str) {
        while self.next().is_some() {}
        assert!(self.child.wait().unwrap().code() == Some(status) && self.shown.contains(words), "{}", self.shown);
    }
}

/// The last line of the reply to a command that may be repeated; empty if the node hangs up.
fn send_command(mut connection: &TcpStream, command: &str) -> String {
    writeln!(connection, "{command}").ok();
    let mut lines = BufReader::new(connection).lines().map_while(Result::ok);
    match lines.next().unwrap_or_default() {
        line if line.starts_with("-ERR no answer within") => send_command(connection, command),
        line if line.starts_with('$') && line != "$-1" => lines.next().unwrap(),
        line => line,
    }
}

fn the_solution_is_linearizable_while_nodes_are_killed() {
    let folder = tempfile::tempdir().unwrap();
    let mut cluster = Cluster::start("solution", folder.path(), Some(Load { seconds: 4, kills: 6, clients: 4 }));
    let chart = std::iter::from_fn(|| cluster.next()).find(|text| text.contains("└┬")).expect("there is a chart");
    assert!(chart.lines().all(|line| line.chars().count() <= 60), "{chart}");
    cluster.ends_with(0, "of unknown outcome, 6 kills (1 of them of 3 nodes at once).");
    assert!(std::fs::read_to_string(folder.path().join("latency.svg")).unwrap().contains("median"));
}

/// The fifth kill strikes all nodes, and with them all that was written.
fn replicas_that_answer_from_their_own_memory_are_caught() {
    let folder = tempfile::tempdir().unwrap();
    let cluster = Cluster::start("alone", folder.path(), Some(Load { seconds: 1, kills: 5, clients: 4 }));
    cluster.ends_with(1, "broken: the history is not linearizable");
}

fn what_was_answered_outlives_the_cluster_and_no_node_does() {
    let folder = tempfile::tempdir().unwrap();
    let mut first = Cluster::start("solution", folder.path(), None);
    let connections = first.connections();
    for (node, connection) in connections.iter().enumerate() {
        assert_eq!(send_command(connection, &format!("SET key{node} old")), "+OK");
    }
    first.child.kill().unwrap();
    first.child.wait().unwrap();
    for connection in &connections {
        assert!(BufReader::new(connection).lines().map_while(Result::ok).next().is_none(), "it hangs up");
    }
    let mut second = Cluster::start("solution", folder.path(), None);
    let connections = second.connections();
    // If this request reused an id of the first run, the store would drop it as a duplicate.
    assert_eq!(send_command(&connections[0], "SET key0 new"), "+OK");
    assert_eq!(
        ["GET key0", "GET key1", "GET key2"].map(|get| send_command(&connections[1], get)),
        ["new", "old", "old"]
    );
    second.type_line("quit");
    second.ends_with(0, "They go on from their files");
}

fn a_store_goes_on_from_the_files_of_a_release() {
    for files in recorded::all("node-files", "replicated_kv") {
        let folder = tempfile::tempdir().unwrap();
        recorded::copy(&files, folder.path());
        let mut cluster = Cluster::start("solution", folder.path(), None);
        let connections = cluster.connections();
        assert_eq!(send_command(&connections[0], "SET key0 new"), "+OK");
        assert_eq!(
            ["GET key0", "GET key1", "GET key2"].map(|get| send_command(&connections[1], get)),
            ["new", "old", "old"]
        );
        cluster.type_line("quit");
        cluster.ends_with(0, "");
    }
}

fn a_node_that_is_rolled_back_or_reset_stores_what_it_acknowledges() {
    let folder = tempfile::tempdir().unwrap();
    let journal = folder.path().join("nodes/n1/disk");
    let mut cluster = Cluster::start("solution", folder.path(), None);
    let store = |cluster: &mut Cluster, value: &str| {
        let connections = cluster.connections();
        assert_eq!(send_command(&connections[0], &format!("SET key {value}")), "+OK");
        assert_eq!(send_command(&connections[1], "GET key"), value);
    };
    cluster.wait_for_output("`quit` or Ctrl-C");
    cluster.stop("n1");
    let older = std::fs::read(&journal).unwrap();
    cluster.type_line("start n1");
    store(&mut cluster, "first");

    cluster.stop("n1");
    assert_eq!(send_command(&cluster.connections_to(2)[0], "SET other kept"), "+OK");
    std::fs::write(&journal, [older, vec![0; 100]].concat()).unwrap();
    cluster.type_line("start n1");
    cluster.wait_for_output("bytes at the end of its journal");
    store(&mut cluster, "second");

    cluster.stop("n1");
    assert_eq!(send_command(&cluster.connections_to(2)[0], "SET other kept"), "+OK");
    std::fs::remove_dir_all(folder.path().join("nodes/n1")).unwrap();
    cluster.type_line("start n1");
    assert!(cluster.wait_for_output("disk is missing").contains("`reset n1`") && !journal.exists());
    cluster.type_line("reset n1");
    cluster.wait_for_output("n1 begins with an empty disk");
    store(&mut cluster, "third");
    assert_eq!(cluster.shown.matches("n1 is back from its files").count(), 2, "{}", cluster.shown);
    cluster.type_line("quit");
    cluster.ends_with(0, "");
}

/// Runs the store once, for a few writes and reads.
#[track_caller]
fn run_store(folder: &Path, value: &str) {
    let mut cluster = Cluster::start("solution", folder, None);
    cluster.writes_and_reads(value);
    // A node that has not been killed may write its files for a moment after its cluster has ended.
    ["n1", "n2", "n3"].into_iter().for_each(|node| cluster.stop(node));
    cluster.quit();
}

fn a_write_is_stored_whichever_files_of_its_node_are_older_copies() {
    let folder = tempfile::tempdir().unwrap();
    run_store(folder.path(), "first");
    let files =
        ["n1/disk", "reserved/n1", "reserved/n2", "reserved/n3"].map(|file| folder.path().join("nodes").join(file));
    let older = files.each_ref().map(|file| std::fs::read(file).unwrap());
    run_store(folder.path(), "second");
    run_store(folder.path(), "third");
    for count in [2, 4] {
        files.iter().zip(&older).take(count).for_each(|(file, bytes)| std::fs::write(file, bytes).unwrap());
        run_store(folder.path(), &format!("with{count}copies"));
    }
}

fn a_write_is_stored_after_a_reservation_is_lost_twice() {
    let folder = tempfile::tempdir().unwrap();
    let nodes = folder.path().join("nodes");
    run_store(folder.path(), "first");
    std::fs::remove_file(nodes.join("reserved/n1")).unwrap();
    run_store(folder.path(), "second");
    let mut cluster = Cluster::start("solution", folder.path(), None);
    cluster.writes_and_reads("third");
    cluster.stop("n1");
    assert_eq!(send_command(&cluster.connections_to(2)[0], "SET other kept"), "+OK");
    std::fs::remove_dir_all(nodes.join("reserved")).unwrap();
    cluster.type_line("reset n1");
    cluster.writes_and_reads("fourth");
    cluster.quit();
}

fn a_node_refuses_the_journal_of_another_one() {
    let folder = tempfile::tempdir().unwrap();
    let mut cluster = Cluster::start("solution", folder.path(), None);
    cluster.writes_and_reads("first");
    cluster.stop("n1");
    std::fs::copy(folder.path().join("nodes/n3/disk"), folder.path().join("nodes/n1/disk")).unwrap();
    cluster.type_line("start n1");
    cluster.wait_for_output("disk is the journal of n3.\nIt stays down");
    cluster.quit();
}

/// Runs Paxos once, and returns the value that the console proposes.
fn proposed_value(folder: &Path) -> u32 {
    let mut cluster = Cluster::start("paxos", folder, None);
    cluster.wait_for_output("Type a node and a number");
    cluster.type_line("n1 1");
    let asked = cluster.wait_for_output("is asked to propose value ");
    cluster.wait_for_output("n1 has decided");
    ["n1", "n2", "n3"].into_iter().for_each(|node| cluster.stop(node));
    cluster.quit();
    asked.rsplit(' ').next().unwrap().parse().unwrap()
}

fn the_console_goes_on_with_new_ids_or_refuses_to_begin() {
    let folder = tempfile::tempdir().unwrap();
    let transcript = folder.path().join("nodes/console");
    assert_eq!(proposed_value(folder.path()), 1);
    let whole = std::fs::read(&transcript).unwrap();
    std::fs::remove_file(&transcript).unwrap();
    Cluster::start("paxos", folder.path(), None).ends_with(2, "console is missing");
    std::fs::write(&transcript, &whole[..20]).unwrap();
    Cluster::start("paxos", folder.path(), None).ends_with(2, "lacks requests that the nodes remember");
    assert_eq!(std::fs::read(&transcript).unwrap(), whole[..20]);
    std::fs::write(&transcript, &whole[..whole.len() - 1]).unwrap();
    assert_eq!([proposed_value(folder.path()), proposed_value(folder.path())], [2, 3]);
}

/// The nodes of a released clock stand in for those of Paxos, which ignore what they have stored.
fn the_console_skips_the_ids_that_a_release_may_have_used() {
    let folder = tempfile::tempdir().unwrap();
    recorded::copy(&recorded::path("node-files/6fc8994c/lamport_clock"), folder.path());
    assert_eq!([proposed_value(folder.path()), proposed_value(folder.path())], [10_001, 10_002]);
}

fn timers_fire_in_the_order_of_their_deadlines_and_never_early() {
    let folder = tempfile::tempdir().unwrap();
    let mut cluster = Cluster::start("timers", folder.path(), None);
    assert_eq!(send_command(&cluster.connections()[0], "GET timers"), timers::ALL_IS_WELL);
    cluster.quit();
}

fn delays_reorder_messages_unless_the_links_are_ordered() {
    for (exercise, expected) in [("ordered", "InOrder"), ("unordered", "Reordered")] {
        let folder = tempfile::tempdir().unwrap();
        let folder = folder.path().to_owned();
        let mut cluster =
            Cluster::with(Options { exercise: exercise.to_owned(), folder, delay_ms: (1, 200), ..Options::default() });
        cluster.wait_for_output("Type a node and a number");
        cluster.type_line("n1 1");
        let line = cluster.wait_for_output("Arrived");
        assert!(line.contains(expected), "{exercise}: {line}");
        cluster.quit();
    }
}

/// The files of a release have no reservations, so nothing says which request numbers n1 has used.
fn a_damaged_journal_is_refused_and_the_advice_keeps_the_data() {
    let folder = tempfile::tempdir().unwrap();
    recorded::copy(&recorded::path("node-files/6fc8994c/replicated_kv"), folder.path());
    let journal = folder.path().join("nodes/n1/disk");
    let mut damaged = std::fs::read(&journal).unwrap();
    *damaged.last_mut().unwrap() ^= 1;
    std::fs::write(&journal, &damaged).unwrap();
    Cluster::start("solution", folder.path(), None).ends_with(2, "`--without n1`");

    let options = Options { exercise: "solution".to_owned(), folder: folder.path().to_owned(), ..Options::default() };
    let without = |names: &[&str]| {
        Cluster::with(Options { without: names.iter().map(ToString::to_string).collect(), ..options.clone() })
    };
    without(&["n4"]).ends_with(2, "the nodes are n1 to n3");
    without(&["n1", "n2", "n3"]).ends_with(2, "names all nodes");
    let mut cluster = without(&["n1"]);
    assert_eq!(send_command(&cluster.connections_to(2)[0], "SET key1 new"), "+OK");
    cluster.type_line("reset n1");
    let connections = cluster.connections();
    assert_eq!(send_command(&connections[0], "SET key0 new"), "+OK");
    assert_eq!(
        ["GET key0", "GET key1", "GET key2"].map(|get| send_command(&connections[1], get)),
        ["new", "new", "old"]
    );
    assert_eq!(std::fs::read(folder.path().join("nodes/n1.old-1/disk")).unwrap(), damaged);
    cluster.type_line("quit");
    cluster.ends_with(0, "n1 begins with an empty disk");
}

fn a_panic_is_shown_with_its_line_and_the_node_stays_down() {
    let folder = tempfile::tempdir().unwrap();
    let mut cluster = Cluster::start("alone", folder.path(), None);
    assert_eq!(send_command(&cluster.connections()[0], "GET todo"), "");
    let words =
        cluster.wait_for_output("n1 has reached code that is not written yet: `not yet implemented: this key` at ");
    assert!(words.contains("cluster.rs:"), "{words}");
    cluster.type_line("kill n2");
    cluster.wait_for_output("n2 is back from its files");
    cluster.type_line("status");
    assert!(cluster.wait_for_output("  n3 ").contains("n1   down"), "{}", cluster.shown);
    cluster.type_line("quit");
    cluster.ends_with(0, "");
}
