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
use rustls::ServerConfig;
use rustls_pki_types::{CertificateDer, ServerName};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _, split};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::Instant;
use tokio_rustls::{TlsAcceptor, TlsConnector};

use crate::peer::{AcceptAnyCert, PeerIdentity, client_config};
use backlog::CallerFaults;

/// The length of the HTTP/2 connection preface.
const PREFACE_BYTES: usize = 24;
/// The length of an HTTP/2 frame header: 3 bytes of length, the type, the flags and 4 bytes of stream ID.
const FRAME_HEADER_BYTES: usize = 9;
const DATA: u8 = 0;
const PING: u8 = 6;
/// The maximum number of frames held back on one connection.
const MAX_QUEUED_FRAMES: usize = 1024;

/// The faults that the proxy injects into the traffic.
#[derive(Debug, Default)]
struct ProxyFaults {
    /// The byte sequence that is corrupted in requests. If empty, nothing is corrupted.
    corrupted_bytes: Mutex<Vec<u8>>,
    /// Whether responses are read but not forwarded.
    discard_responses: AtomicBool,
    discarded_frames: AtomicUsize,
    /// The nominal delay of every frame in milliseconds. The actual delay is 0.5 to 1.5 times this value.
    delay_ms: AtomicU64,
    callers: Mutex<BTreeMap<IpAddr, CallerFaults>>,
}

impl ProxyFaults {
    fn callers(&self) -> MutexGuard<'_, BTreeMap<IpAddr, CallerFaults>> {
        self.callers.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn caller_faults(&self, caller: IpAddr) -> CallerFaults {
        self.callers().get(&caller).cloned().unwrap_or_default()
    }

    fn corrupt(&self, payload: &mut [u8]) {
        let word = self.corrupted_bytes.lock().unwrap_or_else(PoisonError::into_inner);
        if word.is_empty() {
            return;
        }
        let position = payload.windows(word.len()).position(|window| window == word.as_slice());
        if let Some(byte) = position.and_then(|position| payload.get_mut(position)) {
            *byte ^= 1;
        }
    }

    /// Returns the time at which to forward a frame of this length that has just arrived on a connection of `caller`.
    fn due_time(&self, caller: IpAddr, length: usize) -> Instant {
        let hold = self.delay_ms.load(Ordering::Relaxed);
        let scatter = u64::try_from(length).unwrap_or_default().wrapping_mul(7_919);
        let delay = Duration::from_millis(if hold > 0 { hold / 2 + scatter % (hold + 1) } else { 0 });
        let one_way = self.caller_faults(caller).round_trip / 2;
        let jitter = one_way * u32::try_from(scatter % 21).unwrap_or_default() / 100;
        Instant::now() + delay + one_way + jitter
    }
}

/// The time at which to forward a frame, and its bytes.
type ScheduledFrame = (Instant, Vec<u8>);

/// Forwards frames in order, each at its scheduled time.
async fn forward_frames(mut frames: mpsc::Receiver<ScheduledFrame>, mut to: impl AsyncWrite + Unpin) -> Result<()> {
    while let Some((deliver_at, frame)) = frames.recv().await {
        tokio::time::sleep_until(deliver_at).await;
        to.write_all(&frame).await?;
        to.flush().await?;
    }
    Ok(())
}

/// Reads an HTTP/2 frame and returns its type, header and payload.
async fn read_frame(from: &mut (impl AsyncRead + Unpin)) -> Result<(u8, [u8; FRAME_HEADER_BYTES], Vec<u8>)> {
    let mut header = [0; FRAME_HEADER_BYTES];
    from.read_exact(&mut header).await?;
    let [length_high, length_middle, length_low, kind, ..] = header;
    let mut payload = vec![0; usize::try_from(u32::from_be_bytes([0, length_high, length_middle, length_low]))?];
    from.read_exact(&mut payload).await?;
    Ok((kind, header, payload))
}

/// A fault-injecting proxy in front of one member's peer listener.
pub struct PeerProxy {
    address: SocketAddr,
    faults: Arc<ProxyFaults>,
    resets: watch::Sender<u64>,
    task: JoinHandle<()>,
}

/// The member behind the proxy, and the locations of all members' keys.
struct ProxyBackend {
    /// The address of the member's peer listener.
    target: SocketAddr,
    /// The member's data directory.
    data_dir: PathBuf,
    /// The data directories of all members.
    member_dirs: Vec<PathBuf>,
    faults: Arc<ProxyFaults>,
}

impl PeerProxy {
    /// Starts listening at `address` for the member whose peer listener is `target` and whose data directory is
    /// `own_data_dir`. `member_dirs` are the data directories of all members. Keys are read on demand, because a member
    /// has none until it joins.
    ///
    /// # Errors
    /// When the address is in use.
    pub async fn start(
        address: SocketAddr,
        target: SocketAddr,
        own_data_dir: PathBuf,
        member_dirs: Vec<PathBuf>,
    ) -> Result<Self> {
        let listener = TcpListener::bind(address).await?;
        let errors = Arc::<ProxyFaults>::default();
        let (resets, reset) = watch::channel(0);
        let backend =
            Arc::new(ProxyBackend { target, data_dir: own_data_dir, member_dirs, faults: Arc::clone(&errors) });
        let task = tokio::spawn(async move {
            let mut connections = JoinSet::new();
            while let Ok((stream, _)) = listener.accept().await {
                let backend = Arc::clone(&backend);
                let mut reset = reset.clone();
                reset.mark_unchanged();
                connections.spawn(async move {
                    tokio::select! {
                        _ = backend.proxy_connection(stream) => {}
                        _ = reset.changed() => {}
                    }
                });
                while connections.try_join_next().is_some() {}
            }
        });
        Ok(Self { address, faults: errors, resets, task })
    }

    /// Returns the listening address.
    #[must_use]
    pub const fn address(&self) -> SocketAddr {
        self.address
    }

    /// Changes one byte in the first occurrence of `word` in every request frame. The frame can still be parsed.
    pub fn corrupt(&self, word: &[u8]) {
        *self.faults.corrupted_bytes.lock().unwrap_or_else(PoisonError::into_inner) = word.to_vec();
    }

    /// Undoes [`Self::corrupt`].
    pub fn stop_corrupting(&self) {
        self.corrupt(&[]);
    }

    /// Starts discarding responses.
    pub fn discard_responses(&self) {
        self.faults.discard_responses.store(true, Ordering::Relaxed);
    }

    /// Undoes [`Self::discard_responses`] and closes all connections, since the discarded frames are lost.
    pub fn stop_discarding_responses(&self) {
        self.faults.discard_responses.store(false, Ordering::Relaxed);
        self.reset_connections();
    }

    /// Returns the number of response frames that were discarded.
    #[must_use]
    pub fn discarded_frames(&self) -> usize {
        self.faults.discarded_frames.load(Ordering::Relaxed)
    }

    /// Delays every frame by 0.5 to 1.5 times the given duration.
    pub fn set_delay(&self, delay: Duration) {
        self.faults.delay_ms.store(u64::try_from(delay.as_millis()).unwrap_or_default(), Ordering::Relaxed);
    }

    /// Moves `caller` away by this round-trip time, plus up to 20 % of jitter. A new connection first takes two round
    /// trips, for the TCP and TLS handshakes.
    pub fn set_round_trip(&self, caller: IpAddr, round_trip: Duration) {
        self.faults.callers().entry(caller).or_default().round_trip = round_trip;
    }

    /// Holds the responses on each connection of `caller` in a backlog, from the first request that contains `marker`.
    /// HTTP/2 pings still pass, so the connection stays open however long it is held.
    pub fn hold_responses(&self, caller: IpAddr, marker: &[u8]) {
        self.faults.callers().entry(caller).or_default().backlog_marker = marker.to_vec();
    }

    /// Lets the backlogs of `caller` drain, with `gap` between two frames.
    pub fn drain_responses(&self, caller: IpAddr, gap: Duration) {
        self.faults.callers().entry(caller).or_default().drain_gap = Some(gap);
    }

    /// Discards all further requests of `caller`. Responses to earlier ones still pass. A connection with a backlog is
    /// exempt until that begins to drain.
    pub fn drop_requests(&self, caller: IpAddr) {
        self.faults.callers().entry(caller).or_default().drops_requests = true;
    }

    /// Undoes [`Self::set_round_trip`], [`Self::hold_responses`] and [`Self::drop_requests`], and closes all
    /// connections, since they may have lost frames.
    pub fn restore_callers(&self) {
        self.faults.callers().clear();
        self.reset_connections();
    }

    /// Closes all connections.
    pub fn reset_connections(&self) {
        self.resets.send_modify(|reset| *reset += 1);
    }
}

impl Drop for PeerProxy {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl ProxyBackend {
    fn acceptor(&self) -> Result<TlsAcceptor> {
        let own_identity = PeerIdentity::from_data_dir(&self.data_dir)?;
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let mut config = ServerConfig::builder_with_provider(Arc::clone(&provider))
            .with_safe_default_protocol_versions()?
            .with_client_cert_verifier(Arc::new(AcceptAnyCert(provider)))
            .with_single_cert(own_identity.chain, own_identity.key)?;
        config.alpn_protocols = vec![b"h2".to_vec()];
        Ok(TlsAcceptor::from(Arc::new(config)))
    }

    /// Finds the identity of the member that has this certificate.
    fn find_member_identity(&self, certificate: &CertificateDer<'_>) -> Option<PeerIdentity> {
        let identities = self.member_dirs.iter().filter_map(|dir| PeerIdentity::from_data_dir(dir).ok());
        let mut identities = identities.filter(|identity| identity.chain.first() == Some(certificate));
        identities.next()
    }

    async fn proxy_connection(&self, stream: TcpStream) -> Result<()> {
        stream.set_nodelay(true)?;
        let source = stream.peer_addr()?.ip();
        let round_trip = self.faults.caller_faults(source).round_trip;
        if !round_trip.is_zero() {
            tokio::time::sleep(round_trip * 2).await;
        }
        let from = self.acceptor()?.accept(stream).await?;
        let certificate = from.get_ref().1.peer_certificates().and_then(<[_]>::first).cloned();
        let caller = certificate.and_then(|certificate| self.find_member_identity(&certificate));
        let tcp = TcpStream::connect(self.target).await?;
        tcp.set_nodelay(true)?;
        let connector = TlsConnector::from(Arc::new(client_config(caller.as_ref())?));
        let to = connector.connect(ServerName::try_from("localhost")?, tcp).await?;
        let (from_read, from_write) = split(from);
        let (to_read, to_write) = split(to);
        let (request_tx, request_rx) = mpsc::channel(MAX_QUEUED_FRAMES);
        let (response_tx, response_rx) = mpsc::channel(MAX_QUEUED_FRAMES);
        let has_backlog = AtomicBool::new(false);
        let (hold, backlog_rx) = mpsc::channel(MAX_QUEUED_FRAMES);
        let drain = backlog::drain(backlog_rx, response_tx.clone(), || self.faults.caller_faults(source).drain_gap);
        let read = self.forward_responses(source, to_read, response_tx, &has_backlog, hold);
        let responses = async { tokio::join!(read, drain, forward_frames(response_rx, from_write)) };
        tokio::select! {
            result = self.forward_requests(source, from_read, request_tx, &has_backlog) => result,
            result = forward_frames(request_rx, to_write) => result,
            (read, drained, written) = responses => read.and(drained).and(written),
        }
    }

    /// Forwards requests frame by frame.
    async fn forward_requests(
        &self,
        source: IpAddr,
        mut from: impl AsyncRead + Unpin,
        to: mpsc::Sender<ScheduledFrame>,
        has_backlog: &AtomicBool,
    ) -> Result<()> {
        let mut preface = vec![0; PREFACE_BYTES];
        from.read_exact(&mut preface).await?;
        to.send((Instant::now(), preface)).await?;
        loop {
            let (kind, header, mut payload) = read_frame(&mut from).await?;
            let errors = self.faults.caller_faults(source);
            let is_exempt = has_backlog.load(Ordering::Relaxed) && (kind == PING || errors.drain_gap.is_none());
            if errors.drops_requests && !is_exempt {
                continue;
            }
            has_backlog.fetch_or(kind == DATA && errors.starts_backlog(&payload), Ordering::Relaxed);
            if kind == DATA {
                self.faults.corrupt(&mut payload);
            }
            to.send((self.faults.due_time(source, payload.len()), [header.as_slice(), &payload].concat())).await?;
        }
    }

    /// Forwards responses frame by frame.
    async fn forward_responses(
        &self,
        source: IpAddr,
        mut from: impl AsyncRead + Unpin,
        to: mpsc::Sender<ScheduledFrame>,
        has_backlog: &AtomicBool,
        backlog: mpsc::Sender<Vec<u8>>,
    ) -> Result<()> {
        loop {
            let (kind, header, payload) = read_frame(&mut from).await?;
            let frame = [header.as_slice(), &payload].concat();
            if self.faults.discard_responses.load(Ordering::Relaxed) {
                self.faults.discarded_frames.fetch_add(1, Ordering::Relaxed);
            } else if kind != PING && has_backlog.load(Ordering::Relaxed) {
                backlog.send(frame).await?;
            } else {
                to.send((self.faults.due_time(source, frame.len()), frame)).await?;
            }
        }
    }
}
