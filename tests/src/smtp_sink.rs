//! An SMTP server on loopback that records the emails it receives.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use anyhow::Result;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;

/// An email that the sink has accepted over SMTP.
#[derive(Clone, Debug, Default)]
pub struct ReceivedEmail {
    /// The envelope recipient.
    pub to: String,
    /// The header and body, with dot-stuffing removed.
    pub text: String,
}

impl ReceivedEmail {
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

    /// Returns the decoded plain-text body.
    #[must_use]
    pub fn body(&self) -> String {
        String::from_utf8_lossy(&self.part("text/plain").unwrap_or_default()).replace("\r\n", "\n")
    }

    /// Returns the decoded content of the first MIME part with this media type.
    #[must_use]
    pub fn part(&self, media_type: &str) -> Option<Vec<u8>> {
        find_part(&self.text, media_type)
    }
}

fn find_part(entity: &str, media_type: &str) -> Option<Vec<u8>> {
    let (header, body) = entity.split_once("\n\n")?;
    if let Some((_, parameter)) = header.split_once("boundary=\"") {
        let delimiter = format!("\n--{}", parameter.split('"').next()?);
        return entity.split(&delimiter).skip(1).find_map(|part| find_part(part, media_type));
    }
    let header = header.to_ascii_lowercase();
    if !header.contains(&format!("content-type: {media_type}")) {
        None
    } else if header.contains("content-transfer-encoding: base64") {
        BASE64_STANDARD.decode(body.replace('\n', "")).ok()
    } else if header.contains("content-transfer-encoding: quoted-printable") {
        Some(decode_quoted_printable(body).into_bytes())
    } else {
        Some(body.into())
    }
}

/// Decodes quoted-printable text (RFC 2045 §6.7).
fn decode_quoted_printable(text: &str) -> String {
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
pub struct SmtpSink {
    emails: Arc<Mutex<Vec<ReceivedEmail>>>,
    /// The number of emails that were received but not yet acknowledged to their senders.
    unacknowledged: Arc<AtomicUsize>,
    /// Whether responses are held back.
    responses_held: watch::Sender<bool>,
}

impl SmtpSink {
    /// The sink never responds to a recipient in this domain.
    pub const HANGING_DOMAIN: &str = "hangs.woad.test";

    /// Starts listening at the given address. The acknowledgement of each email is delayed by `delay`.
    ///
    /// # Errors
    /// When the address is in use.
    pub async fn start(address: SocketAddr, delay: Duration) -> Result<Self> {
        let listener = TcpListener::bind(address).await?;
        let sink =
            Self { emails: Arc::default(), unacknowledged: Arc::default(), responses_held: watch::Sender::new(false) };
        let responses_held = sink.responses_held.subscribe();
        let emails = Arc::clone(&sink.emails);
        let unacknowledged = Arc::clone(&sink.unacknowledged);
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                // Errors are ignored: a client that disconnects has nothing more to send.
                tokio::spawn(handle_connection(
                    stream,
                    delay,
                    Arc::clone(&emails),
                    Arc::clone(&unacknowledged),
                    responses_held.clone(),
                ));
            }
        });
        Ok(sink)
    }

    /// Returns the section of a node's configuration that sends email to a sink at this address.
    #[must_use]
    pub fn config_section(address: SocketAddr) -> String {
        let host = address.ip();
        let port = address.port();
        format!("[mail]\nhost = '{host}'\nport = {port}\nsecurity = 'none'\nfrom = 'Woad <iam@woad.test>'\n")
    }

    /// Returns all emails received so far, in order.
    #[must_use]
    pub fn emails(&self) -> Vec<ReceivedEmail> {
        self.emails.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Holds back responses until [`Self::release_responses`], so that no sender learns that its email has arrived.
    pub fn hold_responses(&self) {
        self.responses_held.send_replace(true);
    }

    /// Undoes [`Self::hold_responses`].
    pub fn release_responses(&self) {
        self.responses_held.send_replace(false);
    }

    /// Returns the number of emails that were received but not yet acknowledged to their senders.
    #[must_use]
    pub fn unacknowledged_count(&self) -> usize {
        self.unacknowledged.load(Ordering::SeqCst)
    }
}

async fn handle_connection(
    stream: TcpStream,
    delay: Duration,
    emails: Arc<Mutex<Vec<ReceivedEmail>>>,
    unacknowledged: Arc<AtomicUsize>,
    mut responses_held: watch::Receiver<bool>,
) -> Result<()> {
    let mut stream = BufReader::new(stream);
    stream.write_all(b"220 sink\r\n").await?;
    let mut email = ReceivedEmail::default();
    let mut in_data = false;
    let mut line = String::new();
    while stream.read_line(&mut line).await? > 0 {
        let text = line.trim_end_matches(['\r', '\n']);
        if !in_data {
            if let Some(to) = text.strip_prefix("RCPT TO:") {
                email.to = to.trim_matches(['<', '>']).to_owned();
                if email.to.ends_with(SmtpSink::HANGING_DOMAIN) {
                    std::future::pending::<()>().await;
                }
            }
            in_data = text == "DATA";
            stream.write_all(if in_data { b"354 continue\r\n" } else { b"250 fine\r\n" }).await?;
        } else if text == "." {
            emails.lock().unwrap_or_else(PoisonError::into_inner).push(std::mem::take(&mut email));
            in_data = false;
            unacknowledged.fetch_add(1, Ordering::SeqCst);
            tokio::time::sleep(delay).await;
            responses_held.wait_for(|is_held| !is_held).await.map(drop)?;
            unacknowledged.fetch_sub(1, Ordering::SeqCst);
            stream.write_all(b"250 kept\r\n").await?;
        } else {
            email.text.push_str(text.strip_prefix('.').unwrap_or(text));
            email.text.push('\n');
        }
        line.clear();
    }
    Ok(())
}
