//! A stream that fails when it stalls: it is idle in both directions, or the peer does not read its responses.

use std::future::Future;
use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Instant, Sleep};

/// The minimum throughput of a stream.
#[derive(Clone, Copy, Debug)]
pub(super) struct MinThroughput {
    /// Maximum time without traffic in either direction.
    pub(super) idle_timeout: Duration,
    /// Minimum number of bytes that the peer must read per window while data is pending.
    pub(super) bytes: usize,
    /// The length of that window.
    pub(super) window: Duration,
}

/// Wraps the raw stream, below TLS, where a completed write has reached the kernel.
pub(super) struct StallTimeoutStream<I> {
    io: I,
    min_throughput: MinThroughput,
    /// Not reset on every read and write, which is slow. When it fires too early, it is set to `idle_deadline`.
    idle_timer: Pin<Box<Sleep>>,
    idle_deadline: Instant,
    /// Set while the peer has not accepted all pending data.
    backlog: Option<WriteBacklog>,
}

struct WriteBacklog {
    deadline: Pin<Box<Sleep>>,
    written: usize,
}

impl<I> StallTimeoutStream<I> {
    pub(super) fn new(io: I, min_throughput: MinThroughput) -> Self {
        let idle_deadline = Instant::now() + min_throughput.idle_timeout;
        let idle_timer = Box::pin(tokio::time::sleep_until(idle_deadline));
        Self { io, min_throughput, idle_timer, idle_deadline, backlog: None }
    }

    fn record_activity(&mut self) {
        self.idle_deadline = Instant::now() + self.min_throughput.idle_timeout;
    }

    fn poll_idle_timeout<T>(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<T>> {
        loop {
            ready!(self.idle_timer.as_mut().poll(cx));
            if self.idle_timer.deadline() >= self.idle_deadline {
                return Poll::Ready(Err(io::ErrorKind::TimedOut.into()));
            }
            self.idle_timer.as_mut().reset(self.idle_deadline);
        }
    }

    /// Checks the result of writing `requested` bytes against the minimum throughput.
    fn check_write(
        &mut self,
        cx: &mut Context<'_>,
        requested: usize,
        polled: Poll<io::Result<usize>>,
    ) -> Poll<io::Result<usize>> {
        match polled {
            Poll::Ready(Ok(written)) => {
                self.record_activity();
                if written >= requested {
                    self.backlog = None;
                } else if let Some(backlog) = &mut self.backlog {
                    backlog.written += written;
                    if backlog.written >= self.min_throughput.bytes {
                        self.backlog = None;
                    }
                }
                polled
            }
            Poll::Ready(Err(_)) => polled,
            Poll::Pending => {
                let window = self.min_throughput.window;
                let start = || WriteBacklog { deadline: Box::pin(tokio::time::sleep(window)), written: 0 };
                let backlog = self.backlog.get_or_insert_with(start);
                if backlog.deadline.as_mut().poll(cx).is_ready() {
                    return Poll::Ready(Err(io::ErrorKind::TimedOut.into()));
                }
                self.poll_idle_timeout(cx)
            }
        }
    }
}

impl<I: AsyncRead + Unpin> AsyncRead for StallTimeoutStream<I> {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        match Pin::new(&mut self.io).poll_read(cx, buffer) {
            Poll::Ready(result) => {
                self.record_activity();
                Poll::Ready(result)
            }
            Poll::Pending => self.poll_idle_timeout(cx),
        }
    }
}

impl<I: AsyncWrite + Unpin> AsyncWrite for StallTimeoutStream<I> {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let polled = Pin::new(&mut self.io).poll_write(cx, bytes);
        self.check_write(cx, bytes.len(), polled)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.io).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.io).poll_shutdown(cx)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        parts: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let requested = parts.iter().map(|part| part.len()).sum();
        let polled = Pin::new(&mut self.io).poll_write_vectored(cx, parts);
        self.check_write(cx, requested, polled)
    }

    fn is_write_vectored(&self) -> bool {
        self.io.is_write_vectored()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    const LONG: Duration = Duration::from_secs(90);

    #[tokio::test]
    async fn a_silent_stream_times_out() {
        let (ours, mut theirs) = tokio::io::duplex(64);
        let mut ours = StallTimeoutStream::new(
            ours,
            MinThroughput { idle_timeout: Duration::from_millis(50), bytes: 1, window: LONG },
        );
        theirs.write_all(b"x").await.unwrap();
        assert_eq!(ours.read_u8().await.unwrap(), b'x');
        assert_eq!(ours.read_u8().await.unwrap_err().kind(), io::ErrorKind::TimedOut);
    }

    #[tokio::test(start_paused = true)]
    async fn idle_time_counts_from_the_last_traffic() {
        let (ours, mut theirs) = tokio::io::duplex(64);
        let mut ours = StallTimeoutStream::new(ours, MinThroughput { idle_timeout: LONG, bytes: 1, window: LONG });
        let start = Instant::now();
        tokio::time::sleep(LONG / 2).await;
        theirs.write_all(b"x").await.unwrap();
        assert_eq!(ours.read_u8().await.unwrap(), b'x');
        assert_eq!(ours.read_u8().await.unwrap_err().kind(), io::ErrorKind::TimedOut);
        assert_eq!(start.elapsed().as_secs(), (LONG / 2 + LONG).as_secs());
    }

    /// Writes 10 000 bytes with a minimum of 500 bytes per 100 ms, to a reader that reads `bytes` every 10 ms.
    async fn write_to_slow_reader(bytes: usize) -> io::Result<()> {
        let (ours, mut theirs) = tokio::io::duplex(64);
        let mut ours = StallTimeoutStream::new(
            ours,
            MinThroughput { idle_timeout: LONG, bytes: 500, window: Duration::from_millis(100) },
        );
        let reader = tokio::spawn(async move {
            let mut buffer = vec![0; bytes];
            while theirs.read_exact(&mut buffer).await.is_ok() {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        });
        let written = ours.write_all(&[0; 10_000]).await;
        reader.abort();
        written
    }

    #[tokio::test]
    async fn only_reader_below_minimum_throughput_times_out() {
        assert_eq!(write_to_slow_reader(2).await.unwrap_err().kind(), io::ErrorKind::TimedOut);
        write_to_slow_reader(1_000).await.unwrap();
    }
}
