//! Buffers log lines briefly and writes them together. One `write` per line accounted for 4% of the cost of issuing a
//! token.
//!
//! A warning or an error, and all lines buffered before it, is written before the call returns. Other lines are written
//! by a background thread within [`FLUSH_DELAY`], so a process that is killed may lose its last lines. Logging faster
//! than the log's reader consumes blocks, as it would without the buffer.

use std::io::{self, Write};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::{Condvar, Mutex};
use tracing::{Level, Metadata};
use tracing_subscriber::fmt::MakeWriter;

/// The maximum time that a line stays buffered.
const FLUSH_DELAY: Duration = Duration::from_millis(5);
/// The buffer size at which the logging thread writes the buffer itself.
const MAX_BUFFERED_BYTES: usize = 64 * 1024;

struct LineBuffer<W> {
    pending: Mutex<Vec<u8>>,
    has_pending: Condvar,
    /// The destination, and an empty buffer that takes the place of `pending` so that it does not have to grow again.
    out: Mutex<(W, Vec<u8>)>,
}

impl<W: Write> LineBuffer<W> {
    /// Writes the buffered lines. They keep their order, because `out` is locked before they are taken.
    fn flush_pending(&self) -> io::Result<()> {
        let (out, lines) = &mut *self.out.lock();
        std::mem::swap(lines, &mut self.pending.lock());
        if lines.is_empty() {
            return Ok(());
        }
        let written = out.write_all(lines).and_then(|()| out.flush());
        lines.clear();
        lines.shrink_to(2 * MAX_BUFFERED_BYTES);
        written
    }

    /// Appends to the buffer. Returns whether the buffer was empty, so that the background thread must be woken, and
    /// whether it is now full.
    fn append(&self, bytes: &[u8]) -> (bool, bool) {
        let mut pending = self.pending.lock();
        let was_empty = pending.is_empty();
        pending.extend_from_slice(bytes);
        (was_empty, pending.len() >= MAX_BUFFERED_BYTES)
    }
}

/// The buffered destination of log lines.
pub(super) struct BufferedWriter<W>(Arc<LineBuffer<W>>);

/// A guard that writes the remaining buffered log lines when dropped.
#[must_use = "without this guard, lines that are still buffered at exit are lost"]
pub struct FlushGuard(Box<dyn Fn() + Send + Sync>);

impl std::fmt::Debug for FlushGuard {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Rest")
    }
}

impl Drop for FlushGuard {
    fn drop(&mut self) {
        (self.0)();
    }
}

impl<W: Write + Send + 'static> BufferedWriter<W> {
    /// Starts the thread that writes to `out`.
    ///
    /// # Errors
    /// When the thread cannot be spawned.
    pub(super) fn new(out: W) -> io::Result<(Self, FlushGuard)> {
        let lines = Arc::new(LineBuffer {
            pending: Mutex::default(),
            has_pending: Condvar::new(),
            out: Mutex::new((out, Vec::new())),
        });
        let buffer = Arc::clone(&lines);
        std::thread::Builder::new().name("log".to_owned()).spawn(move || {
            loop {
                let mut pending = buffer.pending.lock();
                buffer.has_pending.wait_while(&mut pending, |pending| pending.is_empty());
                drop(pending);
                std::thread::sleep(FLUSH_DELAY);
                // If the log cannot be written, there is nowhere to report that.
                let _ = buffer.flush_pending();
            }
        })?;
        let guard = Arc::clone(&lines);
        Ok((
            Self(lines),
            FlushGuard(Box::new(move || {
                let _ = guard.flush_pending();
            })),
        ))
    }
}

// Not derived: `W` would then have to be `Clone` too.
impl<W> Clone for BufferedWriter<W> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

/// The writer for one log line.
pub(super) struct BufferedLine<'a, W> {
    lines: &'a LineBuffer<W>,
    flush_now: bool,
}

impl<W: Write> Write for BufferedLine<'_, W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let (was_empty, is_full) = self.lines.append(bytes);
        if self.flush_now || is_full {
            self.lines.flush_pending()?;
        } else if was_empty {
            self.lines.has_pending.notify_one();
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.lines.flush_pending()
    }
}

impl<'a, W: Write + 'static> MakeWriter<'a> for BufferedWriter<W> {
    type Writer = BufferedLine<'a, W>;

    fn make_writer(&'a self) -> BufferedLine<'a, W> {
        BufferedLine { lines: &self.0, flush_now: true }
    }

    fn make_writer_for(&'a self, metadata: &Metadata<'_>) -> BufferedLine<'a, W> {
        BufferedLine { lines: &self.0, flush_now: *metadata.level() <= Level::WARN }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use super::*;

    /// Sends the bytes of each `write` to a channel.
    struct ChannelWriter(mpsc::Sender<Vec<u8>>);

    impl Write for ChannelWriter {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            self.0.send(bytes.to_vec()).map_err(io::Error::other)?;
            Ok(bytes.len())
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    fn test_writer() -> (BufferedWriter<ChannelWriter>, FlushGuard, mpsc::Receiver<Vec<u8>>) {
        let (sender, receiver) = mpsc::channel();
        let (writer, guard) = BufferedWriter::new(ChannelWriter(sender)).unwrap();
        (writer, guard, receiver)
    }

    fn deferred_line_writer(writer: &BufferedWriter<ChannelWriter>) -> BufferedLine<'_, ChannelWriter> {
        BufferedLine { lines: &writer.0, flush_now: false }
    }

    #[test]
    fn buffered_line_is_flushed_in_the_background() {
        let (writer, _log_guard, written) = test_writer();
        deferred_line_writer(&writer).write_all(b"one\n").unwrap();
        assert_eq!(written.recv().unwrap(), b"one\n");
        deferred_line_writer(&writer).write_all(b"two\n").unwrap();
        assert_eq!(written.recv().unwrap(), b"two\n");
    }

    #[test]
    fn error_is_written_immediately_after_buffered_lines() {
        let (writer, _log_guard, written) = test_writer();
        let subscriber = tracing_subscriber::fmt().with_writer(writer).without_time().with_ansi(false).finish();
        tracing::subscriber::with_default(subscriber, || {
            tracing::info!("first");
            tracing::error!("second");
            // The lines must be there without waiting for the background thread.
            let text: Vec<u8> = written.try_iter().flatten().collect();
            let text = String::from_utf8(text).unwrap();
            assert!(text.find("first").unwrap() < text.find("second").unwrap(), "{text}");
        });
    }

    #[test]
    fn dropping_the_guard_flushes_buffered_lines() {
        let (writer, guard, written) = test_writer();
        deferred_line_writer(&writer).write_all(b"last\n").unwrap();
        drop(guard);
        assert_eq!(written.try_iter().flatten().collect::<Vec<u8>>(), b"last\n");
    }

    #[test]
    fn concurrent_lines_stay_whole_and_in_order_per_thread() {
        const THREADS: usize = 4;
        const LINES: usize = 2_000;
        let (writer, guard, written) = test_writer();
        std::thread::scope(|scope| {
            for thread in 0..THREADS {
                let writer = &writer;
                scope.spawn(move || {
                    for number in 0..LINES {
                        let text = format!("{thread} {number} {}\n", "x".repeat(60));
                        let mut line = BufferedLine { lines: &writer.0, flush_now: number % 500 == 0 };
                        line.write_all(text.as_bytes()).unwrap();
                    }
                });
            }
        });
        drop(guard);
        let text = String::from_utf8(written.try_iter().flatten().collect()).unwrap();
        let mut next = [0; THREADS];
        for line in text.lines() {
            let [thread, number, guard] = line.split(' ').collect::<Vec<_>>().try_into().unwrap();
            let thread: usize = thread.parse().unwrap();
            assert_eq!((number.parse::<usize>().unwrap(), guard.len()), (next[thread], 60));
            next[thread] += 1;
        }
        assert_eq!(next, [LINES; THREADS]);
    }
}
