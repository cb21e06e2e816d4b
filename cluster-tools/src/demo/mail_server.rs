//! An SMTP server that saves the demo's emails as files, and relays nothing.

use std::fs;
use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use percent_encoding::percent_decode_str;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;

use super::error::DemoError;
use super::webhook_receiver::ADDRESS;

const DELIVERY_TIMEOUT: Duration = Duration::from_secs(60);

/// A handle to the server, which runs until the demo exits.
#[derive(Clone)]
pub(super) struct MailServer {
    pub(super) address: SocketAddr,
    /// The directory with a text and an HTML file for each email.
    pub(super) dir: PathBuf,
    /// The recipient and plain text of each email.
    received: watch::Sender<Vec<(String, String)>>,
}

impl MailServer {
    /// Creates the directory and starts the server.
    pub(super) fn start(dir: PathBuf) -> io::Result<Self> {
        fs::create_dir(&dir)?;
        let listener = std::net::TcpListener::bind((ADDRESS, 0))?;
        listener.set_nonblocking(true)?;
        let listener = TcpListener::from_std(listener)?;
        let server = Self { address: listener.local_addr()?, dir, received: watch::Sender::default() };
        let handle = server.clone();
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                // A failed connection appears in the console's list of sent emails.
                tokio::spawn(server.clone().serve_connection(stream));
            }
        });
        Ok(handle)
    }

    /// Waits for an email to `recipient` with a link that contains `path`, and returns the rest of the link.
    pub(super) async fn wait_for_link(&self, recipient: &str, path: &str) -> Result<String, DemoError> {
        let mut inbox = self.received.subscribe();
        let mut rest = None;
        let arrival = inbox.wait_for(|emails| {
            let mut lines = emails.iter().filter(|(to, _)| to == recipient).flat_map(|(_, text)| text.lines());
            rest = lines.find_map(|line| Some(line.split_once(path)?.1.to_owned()));
            rest.is_some()
        });
        drop(tokio::time::timeout(DELIVERY_TIMEOUT, arrival).await);
        rest.ok_or_else(|| DemoError::CheckFailed(format!("{recipient} received no email with a link to {path}")))
    }

    async fn serve_connection(self, mut stream: TcpStream) -> io::Result<()> {
        let (reader, mut writer) = stream.split();
        let mut lines = BufReader::new(reader).lines();
        let mut recipient = String::new();
        writer.write_all(b"220 localhost\r\n").await?;
        while let Some(command) = lines.next_line().await? {
            if let Some(address) = command.strip_prefix("RCPT TO:") {
                address.trim_matches(['<', '>']).clone_into(&mut recipient);
            } else if command == "DATA" {
                writer.write_all(b"354 Continue\r\n").await?;
                let mut message = String::new();
                loop {
                    // A client abandons an email by closing the connection before the final dot.
                    let Some(line) = lines.next_line().await? else { return Ok(()) };
                    if line == "." {
                        break;
                    }
                    message.extend([line.strip_prefix('.').unwrap_or(&line), "\n"]);
                }
                self.save(&recipient, &message)?;
            } else if command == "QUIT" {
                return writer.write_all(b"221 Bye\r\n").await;
            }
            writer.write_all(b"250 OK\r\n").await?;
        }
        Ok(())
    }

    fn save(&self, recipient: &str, message: &str) -> io::Result<()> {
        let (text, html) = decode_message(message);
        let mut number = 0;
        self.received.send_modify(|emails| {
            emails.push((recipient.to_owned(), text.clone()));
            number = emails.len();
        });
        let name = format!("{number:03}-{}", recipient.replace('/', "_"));
        if !html.is_empty() {
            fs::write(self.dir.join(format!("{name}.html")), html)?;
        }
        fs::write(self.dir.join(format!("{name}.txt")), text)
    }
}

/// Returns the plain text of a node's MIME message, and its HTML with the logo embedded.
fn decode_message(message: &str) -> (String, String) {
    let mut parts = vec![message];
    for boundary in message.split("boundary=\"").skip(1).filter_map(|rest| rest.split('"').next()) {
        let delimiter = format!("\n--{boundary}");
        parts = parts.into_iter().flat_map(|part| part.split(delimiter.as_str())).collect();
    }
    let (mut text, mut html) = (String::new(), String::new());
    for (headers, body) in parts.into_iter().filter_map(|part| part.split_once("\n\n")) {
        let header = |name: &str| headers.lines().find_map(|line| line.strip_prefix(name)).unwrap_or_default();
        let content = match header("Content-Transfer-Encoding: ") {
            "base64" => STANDARD.decode(body.replace('\n', "")).unwrap_or_default(),
            "quoted-printable" => {
                percent_decode_str(&body.replace("=\n", "").replace('%', "%25").replace('=', "%")).collect::<Vec<u8>>()
            }
            _ => body.as_bytes().to_vec(),
        };
        match header("Content-Type: ").split(';').next() {
            Some("text/plain") => text.push_str(&String::from_utf8_lossy(&content)),
            Some("text/html") => html.push_str(&String::from_utf8_lossy(&content)),
            Some("image/png") => {
                let reference = format!("cid:{}", header("Content-ID: ").trim_matches(['<', '>']));
                html = html.replace(&reference, &format!("data:image/png;base64,{}", STANDARD.encode(content)));
            }
            _ => {}
        }
    }
    (text, html)
}

#[cfg(test)]
mod tests {
    use tokio::io::AsyncReadExt as _;

    use super::*;

    #[tokio::test]
    async fn email_is_saved_only_after_its_final_dot() {
        let dir = tempfile::tempdir().unwrap();
        let server = MailServer::start(dir.path().join("mail")).unwrap();
        for (ending, expected_files) in [("", 0), (".\r\nQUIT\r\n", 1)] {
            let mut stream = TcpStream::connect(server.address).await.unwrap();
            let commands = format!("RCPT TO:<ada@woad.test>\r\nDATA\r\nSubject: Hello\r\n\r\nHello\r\n{ending}");
            stream.write_all(commands.as_bytes()).await.unwrap();
            stream.shutdown().await.unwrap();
            stream.read_to_end(&mut Vec::new()).await.unwrap();
            assert_eq!(fs::read_dir(&server.dir).unwrap().count(), expected_files);
        }
    }
}
