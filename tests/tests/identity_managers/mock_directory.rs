//! A mock LDAP directory that returns the members of a large group in ranges, as Active Directory does and Samba does
//! not.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use anyhow::Result;
use serde_json::{Value, json};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::TcpListener;

use crate::world::World;

/// A directory with a given number of users, all in the group `atlas`.
pub(crate) struct MockDirectory {
    pub(crate) settings: Value,
    garbles: Arc<AtomicBool>,
}

/// Encodes one value in BER.
fn ber(tag: u8, content: &[u8]) -> Vec<u8> {
    [&[tag, 0x84][..], &u32::try_from(content.len()).unwrap_or_default().to_be_bytes(), content].concat()
}

fn entry(dn: &str, attributes: &[(&str, Vec<String>)]) -> Vec<u8> {
    let attribute = |(name, values): &(&str, Vec<String>)| {
        let values: Vec<u8> = values.iter().flat_map(|value| ber(4, value.as_bytes())).collect();
        ber(0x30, &[ber(4, name.as_bytes()), ber(0x31, &values)].concat())
    };
    ber(0x64, &[ber(4, dn.as_bytes()), ber(0x30, &attributes.iter().flat_map(attribute).collect::<Vec<_>>())].concat())
}

/// Returns the entries for a search, selected by substrings of the request.
fn found(request: &str, count: usize, range: usize) -> Vec<Vec<u8>> {
    let dn = |number: usize| format!("uid=p{number},dc=lab");
    let from = request.split_once("member;range=").and_then(|(_, rest)| rest.split_once('-')?.0.parse().ok());
    if from.is_some() || request.contains("groupOfNames") {
        let (from, to) = (from.unwrap_or(0), (from.unwrap_or(0) + range).min(count));
        let name = format!("member;range={from}-{}", if to == count { "*".to_owned() } else { (to - 1).to_string() });
        let attributes =
            [("cn", vec!["atlas".to_owned()]), ("member", Vec::new()), (&name, (from..to).map(dn).collect())];
        return vec![entry("cn=atlas,dc=lab", &attributes)];
    }
    let person =
        |number| entry(&dn(number), &[("uid", vec![format!("p{number}")]), ("entryUUID", vec![number.to_string()])]);
    if request.contains("inetOrgPerson") { (0..count).map(person).collect() } else { Vec::new() }
}

async fn serve(
    mut stream: impl AsyncRead + AsyncWrite + Unpin,
    size: (usize, usize),
    garbles: &AtomicBool,
) -> Result<()> {
    let success = [0x0a, 1, 0, 4, 0, 4, 0];
    loop {
        stream.read_u8().await?;
        let first = stream.read_u8().await?;
        let mut length = usize::from(if first < 0x80 { first } else { 0 });
        for _ in 0x80..first {
            length = length * 256 + usize::from(stream.read_u8().await?);
        }
        let mut message = vec![0; length];
        stream.read_exact(&mut message).await?;
        let (id, operation) = message.split_at(2 + usize::from(message[1]));
        let answers = match operation[0] {
            0x60 => vec![ber(0x61, &success)],
            0x63 if garbles.load(Ordering::Relaxed) => vec![ber(0x65, &[4, 0])],
            0x63 => [found(&String::from_utf8_lossy(operation), size.0, size.1), vec![ber(0x65, &success)]].concat(),
            _ => return Ok(()),
        };
        stream
            .write_all(&answers.iter().flat_map(|answer| ber(0x30, &[id, answer].concat())).collect::<Vec<_>>())
            .await?;
        stream.flush().await?;
    }
}

impl MockDirectory {
    pub(crate) async fn start(world: &World, count: usize, range: usize) -> Result<Self> {
        let (listener, tls, garbles) =
            (TcpListener::bind("127.0.0.1:0").await?, world.authority.acceptor()?, Arc::<AtomicBool>::default());
        let servers = format!("ldaps://{}", listener.local_addr()?);
        let settings =
            json!({ "servers": servers, "base": "dc=lab", "certificate": world.authority.pem(), "sync_every": "0" });
        let mock = Self { settings, garbles: Arc::clone(&garbles) };
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let (tls, garbles) = (tls.clone(), Arc::clone(&garbles));
                tokio::spawn(async move { serve(tls.accept(stream).await?, (count, range), &garbles).await });
            }
        });
        Ok(mock)
    }

    /// Sets whether searches end with a malformed result.
    pub(crate) fn garble(&self, from_now: bool) {
        self.garbles.store(from_now, Ordering::Relaxed);
    }
}
