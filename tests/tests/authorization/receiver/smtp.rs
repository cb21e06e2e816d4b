//! The receiver's SMTP server. Faults apply to the `RCPT` command, and a complete email is recorded as `EMAIL recipient`.

use std::net::SocketAddr;
use std::time::Instant;

use anyhow::{Context as _, Result};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};

use super::{Fault, ReceivedRequest, Receiver};

impl Receiver {
    /// Starts listening, and returns the server's address.
    pub(crate) async fn serve_smtp(&self) -> Result<SocketAddr> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let (address, receiver) = (listener.local_addr()?, self.clone());
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(receiver.clone().run_session(stream));
            }
        });
        Ok(address)
    }

    async fn run_session(self, stream: TcpStream) -> Result<()> {
        let (reader, mut writer) = stream.into_split();
        let mut lines = BufReader::new(reader).lines();
        let mut recipient = String::new();
        writer.write_all(b"220 receiver\r\n").await?;
        while let Some(line) = lines.next_line().await? {
            let mut fault = None;
            if let Some(address) = line.strip_prefix("RCPT TO:") {
                address.trim_matches(['<', '>']).clone_into(&mut recipient);
                fault = self.state().receive("RCPT", recipient.clone());
            } else if line == "DATA" {
                writer.write_all(b"354 continue\r\n").await?;
                while lines.next_line().await?.context("the client abandoned the email")? != "." {}
                self.state().requests.push(ReceivedRequest {
                    text: format!("EMAIL {recipient}"),
                    time: Instant::now(),
                    fault,
                });
            }
            let reply = match fault {
                None => "250 accepted".to_owned(),
                Some(Fault::Reject(status, text)) => format!("{status} {text}"),
                Some(Fault::Throttle(_)) => "421 4.7.0 Too many messages".to_owned(),
                Some(Fault::Hang) => std::future::pending().await,
                Some(Fault::Drop) => break,
            };
            writer.write_all(format!("{reply}\r\n").as_bytes()).await?;
        }
        Ok(())
    }
}
