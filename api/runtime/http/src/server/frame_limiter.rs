//! Limits HTTP/2 frames that cost the server work and the sender nothing, and closes the connection when there are too
//! many.
//!
//! The HTTP library bounds empty DATA frames, CONTINUATION frames and header lists itself. It responds to PING and
//! SETTINGS without a limit, and counts immediately reset requests (CVE-2023-44487) only until they are accepted.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::Instant;
use woad_admission::ConnectionMetrics;

use crate::limits::{FRAME_CREDIT, FRAME_CREDIT_PER_REQUEST, FRAME_CREDIT_PER_SECOND, RESET_COST};

/// Length of the client's connection preface in bytes (RFC 9113 §3.4).
const PREFACE_LEN: usize = 24;
/// Length of a frame header in bytes (RFC 9113 §4.1).
const FRAME_HEADER_LEN: usize = 9;
const DATA: u8 = 0;
const HEADERS: u8 = 1;
const RST_STREAM: u8 = 3;
const CONTINUATION: u8 = 9;
/// `GOAWAY` with `ENHANCE_YOUR_CALM` (RFC 9113 §6.8, §7).
const GOAWAY_FRAME: [u8; 17] = [0, 0, 8, 7, 0, 0, 0, 0, 0, 0x7f, 0xff, 0xff, 0xff, 0, 0, 0, 11];

/// A budget for control frames: requests earn it, and frames without a request use it up.
struct FrameCredit {
    remaining: u32,
    last_refill: Instant,
}

impl FrameCredit {
    /// Charges for a frame, and returns false if the credit is exhausted.
    fn charge(&mut self, kind: u8) -> bool {
        let cost = match kind {
            DATA | CONTINUATION => return true,
            HEADERS => {
                self.refill(FRAME_CREDIT_PER_REQUEST);
                return true;
            }
            RST_STREAM => RESET_COST,
            _ => 1,
        };
        let seconds = u32::try_from(self.last_refill.elapsed().as_secs()).unwrap_or(u32::MAX);
        if seconds > 0 {
            self.last_refill = Instant::now();
            self.refill(seconds.saturating_mul(FRAME_CREDIT_PER_SECOND));
        }
        let paid = self.remaining.checked_sub(cost);
        self.remaining = paid.unwrap_or_default();
        paid.is_some()
    }

    fn refill(&mut self, credit: u32) {
        self.remaining = self.remaining.saturating_add(credit).min(FRAME_CREDIT);
    }
}

/// Wraps an HTTP/2 connection, above TLS, to detect frame floods.
pub(super) struct FrameLimiter<I> {
    io: I,
    metrics: ConnectionMetrics,
    credit: FrameCredit,
    /// Number of bytes until the next frame header.
    bytes_to_skip: usize,
    header: [u8; FRAME_HEADER_LEN],
    header_filled: usize,
}

impl<I> FrameLimiter<I> {
    pub(super) fn new(io: I, metrics: ConnectionMetrics) -> Self {
        let credit = FrameCredit { remaining: FRAME_CREDIT, last_refill: Instant::now() };
        Self { io, metrics, credit, bytes_to_skip: PREFACE_LEN, header: [0; FRAME_HEADER_LEN], header_filled: 0 }
    }

    /// Counts the frames in received bytes, and returns false if they are a flood.
    fn accept_bytes(&mut self, mut bytes: &[u8]) -> bool {
        while !bytes.is_empty() {
            let skipped = self.bytes_to_skip.min(bytes.len());
            bytes = bytes.split_at(skipped).1;
            self.bytes_to_skip -= skipped;
            let Some(rest) = self.header.get_mut(self.header_filled..) else { return false };
            let copy_len = rest.len().min(bytes.len());
            if self.bytes_to_skip > 0 || copy_len == 0 {
                continue;
            }
            let (head, after) = bytes.split_at(copy_len);
            for (target, byte) in rest.iter_mut().zip(head) {
                *target = *byte;
            }
            self.header_filled += copy_len;
            bytes = after;
            if self.header_filled == FRAME_HEADER_LEN {
                let [a, b, c, kind, ..] = self.header;
                self.bytes_to_skip = usize::from(a) << 16 | usize::from(b) << 8 | usize::from(c);
                self.header_filled = 0;
                if !self.credit.charge(kind) {
                    return false;
                }
            }
        }
        true
    }
}

impl<I: AsyncRead + AsyncWrite + Unpin> AsyncRead for FrameLimiter<I> {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let before = buffer.filled().len();
        let polled = Pin::new(&mut self.io).poll_read(cx, buffer);
        if !matches!(polled, Poll::Ready(Ok(()))) {
            return polled;
        }
        let arrived = buffer.filled().get(before..).unwrap_or_default();
        if self.accept_bytes(arrived) {
            return polled;
        }
        self.metrics.record_frame_flood();
        // Best effort: the connection is closed whether or not the peer reads the reason.
        let _ = Pin::new(&mut self.io).poll_write(cx, &GOAWAY_FRAME);
        let _ = Pin::new(&mut self.io).poll_flush(cx);
        Poll::Ready(Err(io::Error::new(io::ErrorKind::ConnectionAborted, "HTTP/2 frame flood")))
    }
}

impl<I: AsyncWrite + Unpin> AsyncWrite for FrameLimiter<I> {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.io).poll_write(cx, bytes)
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
        Pin::new(&mut self.io).poll_write_vectored(cx, parts)
    }

    fn is_write_vectored(&self) -> bool {
        self.io.is_write_vectored()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn frames(kinds: &[u8], payload: u8) -> Vec<u8> {
        let build_frame =
            |kind: &u8| [vec![0, 0, payload, *kind, 0, 0, 0, 0, 1], vec![0xff; usize::from(payload)]].concat();
        kinds.iter().flat_map(build_frame).collect()
    }

    /// Returns how many bytes are admitted when they are fed in chunks of this size.
    fn count_admitted_bytes(bytes: &[u8], chunk_size: usize) -> usize {
        let mut frames = FrameLimiter::new((), ConnectionMetrics::new("test").unwrap());
        let stream_bytes = [&[b'P'; PREFACE_LEN], bytes].concat();
        stream_bytes
            .chunks(chunk_size)
            .take_while(|chunk| frames.accept_bytes(chunk))
            .map(<[u8]>::len)
            .sum::<usize>()
            .saturating_sub(PREFACE_LEN)
    }

    #[tokio::test]
    async fn floods_are_cut_off_and_requests_earn_credit() {
        let budget = usize::try_from(FRAME_CREDIT).unwrap();
        for chunk_size in [1, 7, 1000] {
            let pings = frames(&[6].repeat(5 * budget), 8);
            let passed = count_admitted_bytes(&pings, chunk_size) / (FRAME_HEADER_LEN + 8);
            assert!((budget.saturating_sub(1000 / 17 + 1)..=budget + 100).contains(&passed), "{chunk_size}: {passed}");
            let resets = frames(&[HEADERS, RST_STREAM].repeat(5 * budget), 4);
            assert!(count_admitted_bytes(&resets, chunk_size) < resets.len() / 4, "{chunk_size}");
            let downloads = frames(&[HEADERS, 8, 8, DATA].repeat(5 * budget), 4);
            assert_eq!(count_admitted_bytes(&downloads, chunk_size), downloads.len(), "{chunk_size}");
            let upload = frames(&[DATA].repeat(5 * budget), 200);
            assert_eq!(count_admitted_bytes(&upload, chunk_size), upload.len(), "{chunk_size}");
        }
    }
}
