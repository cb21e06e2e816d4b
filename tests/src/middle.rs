//! A man-in-the-middle proxy between cluster members that has all their keys. It terminates and re-establishes TLS, and
//! can delay, discard or corrupt the traffic. This is the only way to test the checks that members make beyond TLS.

mod backlog;

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::Result;
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{DigitallySignedStruct, DistinguishedName, ServerConfig, SignatureScheme};
use rustls_pki_types::{CertificateDer, ServerName, UnixTime};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _, split};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::Instant;
use tokio_rustls::{TlsAcceptor, TlsConnector};

use crate::peer::{Identity, client_config};
use backlog::CallerFaults;

/// The length of the HTTP/2 connection preface.
const PREFACE: usize = 24;
/// The length of an HTTP/2 frame header: 3 bytes of length, the type, the flags and 4 bytes of stream ID.
const HEADER: usize = 9;
const DATA: u8 = 0;
const PING: u8 = 6;
/// The maximum number of frames held back on one connection.
const PIECES: usize = 1024;

/// A verifier that accepts any client certificate: the proxy only needs to identify the caller, not authorize it.
#[derive(Debug)]
struct Anybody(Arc<rustls::crypto::CryptoProvider>);

impl ClientCertVerifier for Anybody {
    fn client_auth_mandatory(&self) -> bool {
        false
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: UnixTime,
    ) -> Result<ClientCertVerified, rustls::Error> {
        Ok(ClientCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<rustls::client::danger::HandshakeSignatureValid, rustls::Error> {
        rustls::crypto::verify_tls12_signature(message, certificate, signed, &self.0.signature_verification_algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<rustls::client::danger::HandshakeSignatureValid, rustls::Error> {
        rustls::crypto::verify_tls13_signature(message, certificate, signed, &self.0.signature_verification_algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.0.signature_verification_algorithms.supported_schemes()
    }
}

/// The faults that the proxy injects into the traffic.
#[derive(Debug, Default)]
struct Will {
    /// The byte sequence that is corrupted in requests. If empty, nothing is corrupted.
    corrupted_word: Mutex<Vec<u8>>,
    /// Whether responses are read but not forwarded.
    swallow: AtomicBool,
    swallowed: AtomicUsize,
    /// The nominal delay of every frame in milliseconds. The actual delay is 0.5 to 1.5 times this value.
    hold: AtomicU64,
    callers: Mutex<BTreeMap<IpAddr, CallerFaults>>,
}

impl Will {
    fn callers(&self) -> MutexGuard<'_, BTreeMap<IpAddr, CallerFaults>> {
        self.callers.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn faults_of(&self, caller: IpAddr) -> CallerFaults {
        self.callers().get(&caller).cloned().unwrap_or_default()
    }

    fn corrupt(&self, payload: &mut [u8]) {
        let word = self.corrupted_word.lock().unwrap_or_else(PoisonError::into_inner);
        if word.is_empty() {
            return;
        }
        let at = payload.windows(word.len()).position(|window| window == word.as_slice());
        if let Some(letter) = at.and_then(|at| payload.get_mut(at)) {
            *letter ^= 1;
        }
    }

    /// Returns the time at which to forward a frame of this length that has just arrived.
    fn due(&self, length: usize) -> Instant {
        let hold = self.hold.load(Ordering::Relaxed);
        let jitter = u64::try_from(length).unwrap_or_default().wrapping_mul(7_919) % (hold + 1);
        Instant::now() + Duration::from_millis(if hold > 0 { hold / 2 + jitter } else { 0 })
    }
}

/// The time at which to forward a frame, and its bytes.
type Due = (Instant, Vec<u8>);

/// Forwards frames in order, each at its scheduled time.
async fn pass(mut pieces: mpsc::Receiver<Due>, mut to: impl AsyncWrite + Unpin) -> Result<()> {
    while let Some((due, piece)) = pieces.recv().await {
        tokio::time::sleep_until(due).await;
        to.write_all(&piece).await?;
        to.flush().await?;
    }
    Ok(())
}

/// Reads an HTTP/2 frame and returns its type, header and payload.
async fn read_frame(from: &mut (impl AsyncRead + Unpin)) -> Result<(u8, [u8; HEADER], Vec<u8>)> {
    let mut header = [0; HEADER];
    from.read_exact(&mut header).await?;
    let [one, two, three, kind, ..] = header;
    let mut payload = vec![0; usize::try_from(u32::from_be_bytes([0, one, two, three]))?];
    from.read_exact(&mut payload).await?;
    Ok((kind, header, payload))
}

/// A fault-injecting proxy in front of one member's peer listener.
pub struct Middle {
    address: SocketAddr,
    will: Arc<Will>,
    cuts: watch::Sender<u64>,
    task: JoinHandle<()>,
}

/// The member behind the proxy, and the locations of all members' keys.
struct Behind {
    /// The address of the member's peer listener.
    target: SocketAddr,
    /// The member's data directory.
    own: PathBuf,
    /// The data directories of all members.
    members: Vec<PathBuf>,
    will: Arc<Will>,
}

impl Middle {
    /// Starts listening at `address` for the member whose peer listener is `target` and whose data directory is `own`.
    /// `members` are the data directories of all members. Keys are read on demand, because a member has none until it
    /// joins.
    ///
    /// # Errors
    /// When the address is in use.
    pub async fn open(address: SocketAddr, target: SocketAddr, own: PathBuf, members: Vec<PathBuf>) -> Result<Self> {
        let listener = TcpListener::bind(address).await?;
        let (will, (cuts, cut)) = (Arc::<Will>::default(), watch::channel(0));
        let behind = Arc::new(Behind { target, own, members, will: Arc::clone(&will) });
        let task = tokio::spawn(async move {
            let mut connections = JoinSet::new();
            while let Ok((stream, _)) = listener.accept().await {
                let (behind, mut cut) = (Arc::clone(&behind), cut.clone());
                cut.mark_unchanged();
                connections.spawn(async move {
                    tokio::select! {
                        _ = behind.carry(stream) => {}
                        _ = cut.changed() => {}
                    }
                });
                while connections.try_join_next().is_some() {}
            }
        });
        Ok(Self { address, will, cuts, task })
    }

    /// Returns the listening address.
    #[must_use]
    pub const fn address(&self) -> SocketAddr {
        self.address
    }

    /// Changes one byte in the first occurrence of `word` in every request frame. The frame can still be parsed.
    pub fn corrupt(&self, word: &[u8]) {
        *self.will.corrupted_word.lock().unwrap_or_else(PoisonError::into_inner) = word.to_vec();
    }

    /// Undoes [`Self::corrupt`].
    pub fn stop_corrupting(&self) {
        self.corrupt(&[]);
    }

    /// Starts or stops discarding responses. Stopping also closes all connections, since the discarded frames are lost.
    pub fn swallow(&self, on: bool) {
        self.will.swallow.store(on, Ordering::Relaxed);
        if !on {
            self.cut();
        }
    }

    /// Returns the number of response frames that were discarded.
    #[must_use]
    pub fn swallowed(&self) -> usize {
        self.will.swallowed.load(Ordering::Relaxed)
    }

    /// Delays every frame by 0.5 to 1.5 times the given duration.
    pub fn hold(&self, long: Duration) {
        self.will.hold.store(u64::try_from(long.as_millis()).unwrap_or_default(), Ordering::Relaxed);
    }

    /// Holds the responses on each connection of `caller` in a backlog, from the first request that contains `marker`. HTTP/2
    /// pings still pass, so the connection stays open however long it is held.
    pub fn hold_responses(&self, caller: IpAddr, marker: &[u8]) {
        self.will.callers().entry(caller).or_default().backlog_marker = marker.to_vec();
    }

    /// Lets the backlogs of `caller` drain, with `gap` between two frames.
    pub fn drain_responses(&self, caller: IpAddr, gap: Duration) {
        self.will.callers().entry(caller).or_default().drain_gap = Some(gap);
    }

    /// Discards all further requests of `caller`. Responses to earlier ones still pass. A connection with a backlog is exempt
    /// until that begins to drain.
    pub fn drop_requests(&self, caller: IpAddr) {
        self.will.callers().entry(caller).or_default().drops_requests = true;
    }

    /// Undoes [`Self::hold_responses`] and [`Self::drop_requests`], and closes all connections, since they may have
    /// lost frames.
    pub fn restore_callers(&self) {
        self.will.callers().clear();
        self.cut();
    }

    /// Closes all connections.
    pub fn cut(&self) {
        self.cuts.send_modify(|cut| *cut += 1);
    }
}

impl Drop for Middle {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl Behind {
    fn acceptor(&self) -> Result<TlsAcceptor> {
        let own = Identity::of_member(&self.own)?;
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let mut config = ServerConfig::builder_with_provider(Arc::clone(&provider))
            .with_safe_default_protocol_versions()?
            .with_client_cert_verifier(Arc::new(Anybody(provider)))
            .with_single_cert(own.chain, own.key)?;
        config.alpn_protocols = vec![b"h2".to_vec()];
        Ok(TlsAcceptor::from(Arc::new(config)))
    }

    /// Finds the identity of the member that has this certificate.
    fn member(&self, certificate: &CertificateDer<'_>) -> Option<Identity> {
        let all = self.members.iter().filter_map(|folder| Identity::of_member(folder).ok());
        let mut all = all.filter(|identity| identity.chain.first() == Some(certificate));
        all.next()
    }

    async fn carry(&self, stream: TcpStream) -> Result<()> {
        stream.set_nodelay(true)?;
        let source = stream.peer_addr()?.ip();
        let from = self.acceptor()?.accept(stream).await?;
        let certificate = from.get_ref().1.peer_certificates().and_then(<[_]>::first).cloned();
        let caller = certificate.and_then(|certificate| self.member(&certificate));
        let tcp = TcpStream::connect(self.target).await?;
        tcp.set_nodelay(true)?;
        let connector = TlsConnector::from(Arc::new(client_config(caller.as_ref())?));
        let to = connector.connect(ServerName::try_from("localhost")?, tcp).await?;
        let ((from_read, from_write), (to_read, to_write)) = (split(from), split(to));
        let ((ask, asked), (answer, answered)) = (mpsc::channel(PIECES), mpsc::channel(PIECES));
        let (has_backlog, (hold, held)) = (AtomicBool::new(false), mpsc::channel(PIECES));
        let drain = backlog::drain(held, answer.clone(), || self.will.faults_of(source).drain_gap);
        let read = self.answer(to_read, answer, &has_backlog, hold);
        let responses = async { tokio::join!(read, drain, pass(answered, from_write)) };
        tokio::select! {
            ended = self.ask(source, from_read, ask, &has_backlog) => ended,
            ended = pass(asked, to_write) => ended,
            (read, drained, written) = responses => read.and(drained).and(written),
        }
    }

    /// Forwards requests frame by frame.
    async fn ask(
        &self,
        source: IpAddr,
        mut from: impl AsyncRead + Unpin,
        to: mpsc::Sender<Due>,
        has_backlog: &AtomicBool,
    ) -> Result<()> {
        let mut preface = vec![0; PREFACE];
        from.read_exact(&mut preface).await?;
        to.send((Instant::now(), preface)).await?;
        loop {
            let (kind, header, mut payload) = read_frame(&mut from).await?;
            let faults = self.will.faults_of(source);
            let is_exempt = has_backlog.load(Ordering::Relaxed) && (kind == PING || faults.drain_gap.is_none());
            if faults.drops_requests && !is_exempt {
                continue;
            }
            has_backlog.fetch_or(kind == DATA && faults.starts_backlog(&payload), Ordering::Relaxed);
            if kind == DATA {
                self.will.corrupt(&mut payload);
            }
            to.send((self.will.due(payload.len()), [header.as_slice(), &payload].concat())).await?;
        }
    }

    /// Forwards responses frame by frame.
    async fn answer(
        &self,
        mut from: impl AsyncRead + Unpin,
        to: mpsc::Sender<Due>,
        has_backlog: &AtomicBool,
        backlog: mpsc::Sender<Vec<u8>>,
    ) -> Result<()> {
        loop {
            let (kind, header, payload) = read_frame(&mut from).await?;
            let frame = [header.as_slice(), &payload].concat();
            if self.will.swallow.load(Ordering::Relaxed) {
                self.will.swallowed.fetch_add(1, Ordering::Relaxed);
            } else if kind != PING && has_backlog.load(Ordering::Relaxed) {
                backlog.send(frame).await?;
            } else {
                to.send((self.will.due(frame.len()), frame)).await?;
            }
        }
    }
}
