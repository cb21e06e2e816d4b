//! An SMTP server on loopback that records the emails it receives.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use anyhow::Result;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;

/// A received email.
#[derive(Clone, Debug, Default)]
pub struct ReceivedMail {
    /// The envelope recipient.
    pub to: String,
    /// The header and body, with dot-stuffing removed.
    pub text: String,
}

impl ReceivedMail {
    /// Returns the part of the `Message-ID` before the `@`.
    #[must_use]
    pub fn id(&self) -> &str {
        let line = self.text.lines().find_map(|line| line.strip_prefix("Message-ID: <"));
        line.and_then(|id| id.split('@').next()).unwrap_or_default()
    }

    /// Returns the subject. Only ASCII subjects are supported.
    #[must_use]
    pub fn subject(&self) -> String {
        let header = self.text.split("\n\n").next().unwrap_or_default().replace("\n ", " ");
        header.lines().find_map(|line| line.strip_prefix("Subject: ")).unwrap_or_default().to_owned()
    }

    /// Returns the decoded body.
    #[must_use]
    pub fn body(&self) -> String {
        let (header, body) = self.text.split_once("\n\n").unwrap_or_default();
        if header.to_ascii_lowercase().contains("content-transfer-encoding: quoted-printable") {
            quoted_printable(body)
        } else {
            body.to_owned()
        }
    }
}

/// Decodes quoted-printable text (RFC 2045 §6.7).
fn quoted_printable(text: &str) -> String {
    let mut out = Vec::new();
    let mut parts = text.split('=');
    out.extend_from_slice(parts.next().unwrap_or_default().as_bytes());
    for part in parts {
        match part.get(..2).and_then(|hex| u8::from_str_radix(hex, 16).ok()) {
            Some(byte) => {
                out.push(byte);
                out.extend_from_slice(part.get(2..).unwrap_or_default().as_bytes());
            }
            // A soft line break.
            None => out.extend_from_slice(part.strip_prefix('\n').unwrap_or(part).as_bytes()),
        }
    }
    String::from_utf8_lossy(&out).into_owned()
}

/// An SMTP server that records every email and can delay or withhold its responses.
pub struct MailSink {
    kept: Arc<Mutex<Vec<ReceivedMail>>>,
    /// The number of emails that were received but not yet acknowledged to their senders.
    unanswered: Arc<AtomicUsize>,
    /// Whether responses are held back.
    held: watch::Sender<bool>,
}

impl MailSink {
    /// The sink never responds to a recipient in this domain.
    pub const HANGING_DOMAIN: &str = "hangs.woad.test";

    /// Starts listening at the given address. The acknowledgement of each email is delayed by `pause`.
    ///
    /// # Errors
    /// When the address is in use.
    pub async fn start(at: SocketAddr, pause: Duration) -> Result<Self> {
        let listener = TcpListener::bind(at).await?;
        let sink = Self { kept: Arc::default(), unanswered: Arc::default(), held: watch::Sender::new(false) };
        let held = sink.held.subscribe();
        let (kept, unanswered) = (Arc::clone(&sink.kept), Arc::clone(&sink.unanswered));
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                // Errors are ignored: a client that disconnects has nothing more to send.
                tokio::spawn(serve(stream, pause, Arc::clone(&kept), Arc::clone(&unanswered), held.clone()));
            }
        });
        Ok(sink)
    }

    /// Returns the section of a node's configuration that sends email to a sink at this address.
    #[must_use]
    pub fn section(at: SocketAddr) -> String {
        let (host, port) = (at.ip(), at.port());
        format!("[mail]\nhost = '{host}'\nport = {port}\nsecurity = 'none'\nfrom = 'Woad <iam@woad.test>'\n")
    }

    /// Returns all emails received so far, in order.
    #[must_use]
    pub fn mails(&self) -> Vec<ReceivedMail> {
        self.kept.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// While this is on, no sender learns that its email has arrived.
    pub fn hold_responses(&self, on: bool) {
        self.held.send_replace(on);
    }

    /// Returns the number of emails that were received but not yet acknowledged to their senders.
    #[must_use]
    pub fn unanswered(&self) -> usize {
        self.unanswered.load(Ordering::SeqCst)
    }
}

async fn serve(
    stream: TcpStream,
    pause: Duration,
    kept: Arc<Mutex<Vec<ReceivedMail>>>,
    unanswered: Arc<AtomicUsize>,
    mut held: watch::Receiver<bool>,
) -> Result<()> {
    let mut stream = BufReader::new(stream);
    stream.write_all(b"220 sink\r\n").await?;
    let (mut mail, mut in_mail) = (ReceivedMail::default(), false);
    let mut line = String::new();
    while stream.read_line(&mut line).await? > 0 {
        let text = line.trim_end_matches(['\r', '\n']);
        if !in_mail {
            if let Some(to) = text.strip_prefix("RCPT TO:") {
                mail.to = to.trim_matches(['<', '>']).to_owned();
                if mail.to.ends_with(MailSink::HANGING_DOMAIN) {
                    std::future::pending::<()>().await;
                }
            }
            in_mail = text == "DATA";
            stream.write_all(if in_mail { b"354 go on\r\n" } else { b"250 fine\r\n" }).await?;
        } else if text == "." {
            kept.lock().unwrap_or_else(PoisonError::into_inner).push(std::mem::take(&mut mail));
            in_mail = false;
            unanswered.fetch_add(1, Ordering::SeqCst);
            tokio::time::sleep(pause).await;
            held.wait_for(|held| !held).await.map(drop)?;
            unanswered.fetch_sub(1, Ordering::SeqCst);
            stream.write_all(b"250 kept\r\n").await?;
        } else {
            mail.text.push_str(text.strip_prefix('.').unwrap_or(text));
            mail.text.push('\n');
        }
        line.clear();
    }
    Ok(())
}
