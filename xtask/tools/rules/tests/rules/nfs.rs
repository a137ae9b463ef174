//! The cache of NFS, with two clients, a file of one block, two writes and three ticks of the clock.
//! One retry of a write may reach the server at any time after the write itself.

use crate::search::{Model, Next, Verdict, expect};

const FRESHNESS_TICKS: u8 = 2;
const LAST_TICK: u8 = 3;
const WRITES: u8 = 2;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Change {
    #[default]
    None,
    OpenDoesNotValidate,
    ReadDoesNotValidate,
    CoarseModificationTime,
    NoDuplicateRequestCache,
    ServerForgetsRequests,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Client {
    is_open: bool,
    block: Option<u8>,
    is_dirty: bool,
    modified: u8,
    checked: u8,
    /// The version that the server had at the open. The rules don't read it.
    version_at_open: u8,
}

/// A clean block is named by its version, which is the number of its write in the order of first arrival.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct System {
    change: Change,
    now: u8,
    writes: u8,
    stored_at: Vec<u8>,
    server_block: u8,
    /// How often the server has executed a write. It serves as the modification time.
    executed: u8,
    /// The duplicate request cache. A request is named by the version that it writes.
    recent_requests: Vec<u8>,
    has_retried: bool,
    clients: [Client; 2],
    has_read_too_old: bool,
}

impl System {
    fn version(&self) -> u8 {
        self.stored_at.len() as u8
    }

    fn receive_write(&mut self, version: u8) {
        if self.recent_requests.contains(&version) {
            return;
        }
        self.server_block = version;
        self.executed += 1;
        if self.change != Change::NoDuplicateRequestCache {
            self.recent_requests.push(version);
        }
    }

    fn retry(&mut self, version: u8) {
        self.has_retried = true;
        self.receive_write(version);
    }

    fn validate(&mut self, index: usize) {
        let modified = match self.change {
            Change::CoarseModificationTime => self.stored_at.last().copied().unwrap_or(0),
            _ => self.executed,
        };
        let client = &mut self.clients[index];
        client.checked = self.now;
        if client.modified != modified {
            client.modified = modified;
            client.block = None;
        }
    }

    fn open(&mut self, index: usize) {
        self.clients[index].is_open = true;
        self.clients[index].version_at_open = self.version();
        if self.change != Change::OpenDoesNotValidate {
            self.validate(index);
        }
    }

    fn read(&mut self, index: usize) {
        if self.now - self.clients[index].checked >= FRESHNESS_TICKS && self.change != Change::ReadDoesNotValidate {
            self.validate(index);
        }
        let client = &mut self.clients[index];
        if !client.is_dirty {
            let read = *client.block.get_or_insert(self.server_block);
            let missed = &self.stored_at[usize::from(read)..];
            self.has_read_too_old =
                read < client.version_at_open || missed.iter().any(|at| self.now - at >= FRESHNESS_TICKS);
        }
    }

    fn write(&mut self, index: usize) {
        self.writes += 1;
        self.clients[index].block = None;
        self.clients[index].is_dirty = true;
    }

    fn send_dirty(&mut self, index: usize) {
        if std::mem::take(&mut self.clients[index].is_dirty) {
            self.stored_at.push(self.now);
            self.receive_write(self.version());
            self.clients[index].block = Some(self.version());
        }
    }

    fn close(&mut self, index: usize) {
        self.send_dirty(index);
        let Client { block, modified, .. } = self.clients[index];
        self.clients[index] = Client { block, modified, ..Client::default() };
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        if self.now < LAST_TICK {
            next.step(|system| system.now += 1);
        }
        if !self.has_retried {
            for version in 1..=self.version() {
                next.fault(|system| system.retry(version));
            }
        }
        if self.change == Change::ServerForgetsRequests {
            next.fault(|system| system.recent_requests.clear());
        }
        for (index, client) in self.clients.iter().enumerate() {
            if !client.is_open {
                next.step(|system| system.open(index));
                continue;
            }
            next.step(|system| system.read(index));
            next.step(|system| system.close(index));
            if client.is_dirty {
                next.step(|system| system.send_dirty(index));
            } else if self.writes < WRITES {
                next.step(|system| system.write(index));
            }
        }
    }

    fn is_safe(&self) -> bool {
        !self.has_read_too_old && self.server_block == self.version()
    }

    fn is_done(&self) -> bool {
        self.version() == WRITES
    }
}

#[test]
fn no_write_is_undone_and_a_read_sees_what_was_stored_before_its_open_or_a_freshness_interval_ago() {
    expect(Verdict::Holds, [System { change: Change::None, ..System::default() }]);
}

#[test]
fn an_open_that_does_not_validate_misses_a_closed_write() {
    expect(Verdict::Unsafe, [System { change: Change::OpenDoesNotValidate, ..System::default() }]);
}

#[test]
fn a_read_that_does_not_validate_stays_stale() {
    expect(Verdict::Unsafe, [System { change: Change::ReadDoesNotValidate, ..System::default() }]);
}

#[test]
fn a_write_that_keeps_the_modification_time_is_missed() {
    expect(Verdict::Unsafe, [System { change: Change::CoarseModificationTime, ..System::default() }]);
}

#[test]
fn without_a_duplicate_request_cache_a_late_retry_overwrites_a_later_write() {
    expect(Verdict::Unsafe, [System { change: Change::NoDuplicateRequestCache, ..System::default() }]);
}

#[test]
fn a_late_retry_overwrites_a_later_write_once_the_server_has_forgotten_it() {
    expect(Verdict::Unsafe, [System { change: Change::ServerForgetsRequests, ..System::default() }]);
}
