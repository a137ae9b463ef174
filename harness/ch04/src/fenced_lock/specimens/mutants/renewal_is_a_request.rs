//! One message both asks for the lock and renews it, so a renewal that a release has overtaken takes the lock again.

use std::convert::Infallible;

use ch04::fenced_lock::*;
use harness::{Context, NodeId, Process};
use rand::RngExt as _;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Ask(u64, u64),
    Grant(u64, u64, u64),
    Free(u64),
    Put(Write),
    Done(u64, bool),
}

use Message::*;

#[derive(Clone, Debug, Hash)]
pub struct LockServer {
    id: u64,
    until: u64,
    token: u64,
}

impl Process for LockServer {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Infallible;
    type Output = Infallible;
    fn boot(c: &mut Context<'_, Self>) -> Self {
        let token = c.disk().read("t").unwrap_or(0);
        LockServer { id: 1, until: if token > 0 { c.config().lease_ms } else { 0 }, token }
    }
    fn on_message(&mut self, from: NodeId, m: Message, c: &mut Context<'_, Self>) {
        let now = c.elapsed_ms();
        match m {
            Ask(id, sent) => {
                if now >= self.until {
                    self.id = id;
                    self.token += 1;
                    c.disk().write("t", &self.token);
                    c.disk().sync();
                }
                if self.id == id {
                    self.until = now + c.config().lease_ms;
                    c.send(from, Grant(id, sent, self.token));
                }
            }
            Free(id) if id == self.id => self.until = 0,
            _ => {}
        }
    }
    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
    fn on_input(&mut self, n: Infallible, _: &mut Context<'_, Self>) {
        match n {}
    }
}

impl LockService for LockServer {}

#[derive(Clone, Debug, Hash, Default)]
pub struct LockClient {
    id: u64,
    until: Option<u64>,
    token: u64,
    write: Option<u64>,
}

impl LockClient {
    fn check(&mut self, c: &mut Context<'_, Self>) {
        if self.until.is_some_and(|u| c.elapsed_ms() >= u) {
            if let Some(v) = self.write {
                c.output(Answer::Failed(v))
            }
            c.output(Answer::Lost);
            *self = Self::default();
        }
    }
}

impl Process for LockClient {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Request;
    type Output = Answer;
    fn boot(_: &mut Context<'_, Self>) -> Self {
        Self::default()
    }
    fn on_message(&mut self, from: NodeId, m: Message, c: &mut Context<'_, Self>) {
        self.check(c);
        match m {
            Grant(id, ..) if id != self.id => c.send(from, Free(id)),
            Grant(_, sent, token) => {
                let until = sent + c.config().lease_ms * 8 / 10;
                if until > c.elapsed_ms() + 200 {
                    if self.until.is_none() {
                        self.token = token;
                        c.output(Answer::Acquired(Token(token)));
                    }
                    self.until = self.until.max(Some(until));
                }
            }
            Done(v, ok) if self.write == Some(v) => {
                self.write = None;
                c.output(if ok { Answer::Written(v) } else { Answer::Failed(v) });
            }
            _ => {}
        }
    }
    fn on_timer(&mut self, (): (), c: &mut Context<'_, Self>) {
        self.check(c);
        if self.id == 0 {
            return;
        }
        let (cfg, now, holder) = (*c.config(), c.elapsed_ms(), c.me());
        c.send(cfg.service, Ask(self.id, now));
        if let Some(value) = self.write {
            c.send(cfg.storage, Put(Write { holder, token: Token(self.token), value }))
        }
        c.set_timer((), 100);
    }
    fn on_input(&mut self, r: Request, c: &mut Context<'_, Self>) {
        self.check(c);
        match r {
            Request::Acquire => {
                self.id = c.random().random();
                self.on_timer((), c)
            }
            Request::Write(v) if self.until.is_some() => self.write = Some(v),
            Request::Write(v) => c.output(Answer::Failed(v)),
            Request::Release => {
                let s = c.config().service;
                c.send(s, Free(self.id));
                *self = Self::default()
            }
        }
    }
}

impl Client for LockClient {
    fn holds_until_ms(&self) -> Option<u64> {
        self.until
    }
}

#[derive(Clone, Debug, Hash)]
pub struct Vault(Option<Write>);

impl Vault {
    fn put(&mut self, w: Write, c: &mut Context<'_, Self>) -> bool {
        let ok = self.0.is_none_or(|o| w.token > o.token || (w.token, w.holder) == (o.token, o.holder));
        if ok {
            self.0 = Some(w);
            c.disk().write("w", &w);
            c.disk().sync();
        }
        ok
    }
}

impl Process for Vault {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Write;
    type Output = Verdict;
    fn boot(c: &mut Context<'_, Self>) -> Self {
        Vault(c.disk().read("w"))
    }
    fn on_message(&mut self, from: NodeId, m: Message, c: &mut Context<'_, Self>) {
        if let Put(w) = m {
            let ok = self.put(w, c);
            c.send(from, Done(w.value, ok))
        }
    }
    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
    fn on_input(&mut self, w: Write, c: &mut Context<'_, Self>) {
        let ok = self.put(w, c);
        c.output(if ok { Verdict::Taken(w.value) } else { Verdict::Refused(w.value) });
    }
}

impl Storage for Vault {
    fn value(&self) -> Option<u64> {
        self.0.map(|w| w.value)
    }
}
