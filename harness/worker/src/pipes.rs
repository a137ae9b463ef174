//! The way between the judge and one process of a worker.
//!
//! Two pipes, not a socket. A socket allocates a buffer for each write, and whoever reads it wakes the writer, who waits for the answer, to
//! say that there is room again: three switches between processes for an order and its answer. With pipes there are two.

use std::io::{self, PipeReader, PipeWriter, Read, Write};
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};

/// One end of it.
#[derive(Debug)]
pub struct Pipes {
    reader: PipeReader,
    writer: PipeWriter,
}

impl Pipes {
    /// Both ends.
    ///
    /// # Errors
    ///
    /// If the system has no pipes to give.
    pub fn pair() -> io::Result<(Self, Self)> {
        let (there, back) = (io::pipe()?, io::pipe()?);
        Ok((Pipes { reader: back.0, writer: there.1 }, Pipes { reader: there.0, writer: back.1 }))
    }

    /// Its descriptors, to be sent along with an [`Order::Fork`](crate::Order::Fork).
    pub fn fds(&self) -> [BorrowedFd<'_>; 2] {
        [self.reader.as_fd(), self.writer.as_fd()]
    }

    /// The end whose [descriptors](Pipes::fds) come next.
    pub(crate) fn from_fds(fds: &mut impl Iterator<Item = OwnedFd>) -> Option<Self> {
        Some(Pipes { reader: fds.next()?.into(), writer: fds.next()?.into() })
    }
}

impl Read for Pipes {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.reader.read(buffer)
    }
}

impl Write for Pipes {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.writer.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
