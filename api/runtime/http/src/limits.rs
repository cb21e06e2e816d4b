//! All limits on incoming HTTP traffic, with their rationale.

use std::time::Duration;

use woad_admission::ThrottleLimits;

/// Maximum size of a form in bytes. The largest legitimate form holds a token and a few hundred scopes.
pub const MAX_FORM_BYTES: usize = 64 * 1024;
/// Maximum size in bytes of a form with an image or long text: a logo, or an AUP in which every character is encoded.
pub const MAX_UPLOAD_BYTES: usize = 256 * 1024;
/// Maximum size of an admin API JSON document in bytes: enough for a client with all its scopes and keys.
pub const MAX_JSON_BYTES: usize = 1024 * 1024;
/// Maximum number of parameters in a form, including repeated ones: enough for the settings of a SAML federation.
pub const MAX_PARAMETERS: usize = 96;
/// Maximum length of a parameter name in bytes. No name needs a third of this.
pub const MAX_PARAMETER_NAME: usize = 128;
/// Maximum combined size of path and query in bytes. No valid request is longer, and some proxies have the same limit.
pub const MAX_URI_BYTES: usize = 8 * 1024;
/// Maximum combined size of all header names and values in bytes: twice what the largest token needs.
pub const MAX_HEADER_BYTES: usize = 16 * 1024;
/// Maximum number of headers in a request. Browsers send about twenty.
pub const MAX_HEADERS: usize = 100;
/// Maximum size of an `Authorization: Basic` value in bytes: a 256-byte client ID and a 512-byte secret, fully
/// percent-encoded and in base64, plus a margin.
pub const MAX_BASIC_BYTES: usize = 4 * 1024;
/// Maximum size of a presented access token in bytes. This is the largest token that is issued, and it fits within the
/// header limit.
pub const MAX_BEARER_BYTES: usize = 8 * 1024;
/// Maximum time for a request body to arrive. A slow sender holds memory in the meantime.
pub const BODY_TIMEOUT: Duration = Duration::from_secs(30);
/// The part of [`BODY_TIMEOUT`] that is granted unconditionally. Further time depends on how much has arrived.
pub const BODY_GRACE: Duration = Duration::from_secs(5);
/// Minimum body transfer rate after [`BODY_GRACE`], in bytes per second. Any real network is faster.
pub const MIN_BODY_RATE: u64 = 4 * 1024;
/// Maximum number of body bytes drained after a request was rejected unread. It matches the largest body that any
/// endpoint accepts, so that a client within the limits can read the error.
pub const MAX_DRAIN_BYTES: u64 = 1024 * 1024;
/// Maximum time for draining a body.
pub const DRAIN_TIMEOUT: Duration = Duration::from_secs(2);

/// Maximum time for a TLS handshake.
pub const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);
/// Maximum time for a trusted proxy to send the PROXY protocol header: long enough to survive one lost packet.
pub const PROXY_HEADER_TIMEOUT: Duration = Duration::from_secs(3);
/// Maximum size of the PROXY protocol header in bytes: the addresses, and the client TLS details that some proxies add.
pub const MAX_PROXY_HEADER_BYTES: usize = 4 * 1024;
/// How long a connection younger than [`NEW_CONNECTION_AGE`] may still take to send a request when the node shuts down.
/// The request may already be on its way.
pub const SHUTDOWN_GRACE: Duration = Duration::from_millis(250);
/// The age below which a connection is granted [`SHUTDOWN_GRACE`].
pub const NEW_CONNECTION_AGE: Duration = Duration::from_secs(1);
/// How long connections in the kernel's accept queue are still accepted when the node shuts down. Dropping them would
/// lose their requests.
pub const SHUTDOWN_ACCEPT_WINDOW: Duration = Duration::from_millis(50);
/// Maximum time for an HTTP/1 request head, measured from the end of the previous request, so it is also the keep-alive
/// timeout. A connection of any HTTP version that has sent no request is closed after this time plus the handshake
/// timeout.
pub const HEAD_TIMEOUT: Duration = Duration::from_secs(20);
/// Minimum number of response bytes that a peer must read in each [`RESPONSE_WINDOW`] while data is pending.
pub const MIN_RESPONSE_BYTES: usize = 16 * 1024;
/// The period over which [`MIN_RESPONSE_BYTES`] is measured.
pub const RESPONSE_WINDOW: Duration = Duration::from_secs(10);
/// Maximum time from a request's head to the last byte of its response: far more than the store's deadline plus the
/// largest response over a slow link. It catches HTTP/2 peers that never open their window. For a streamed file, it
/// applies to each chunk.
pub const RESPONSE_TIMEOUT: Duration = Duration::from_secs(60);
/// How often a connection is checked against these timeouts.
pub(crate) const TIMEOUT_CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// Size of a connection's kernel send buffer in bytes: the response data that we have written and the peer has not read
/// yet.
pub const SEND_BUFFER_BYTES: usize = 128 * 1024;
/// Maximum number of response bytes buffered for one HTTP/2 stream.
pub const MAX_SEND_BUFFER: usize = 64 * 1024;
/// Maximum time that a connection may go without traffic in either direction.
pub const IDLE_TIMEOUT: Duration = Duration::from_secs(90);
/// Size of the HTTP/1 read buffer. It must hold the largest URI and headers, so that our own limits apply first.
pub const READ_BUFFER_BYTES: usize = 32 * 1024;
/// Maximum number of concurrent HTTP/2 streams per connection.
pub const MAX_STREAMS: u32 = 128;
/// Maximum number of HTTP/2 streams that a peer may reset before we accept them. More indicate an attack, and close the
/// connection.
pub const MAX_PENDING_RESETS: usize = 20;
/// Maximum number of HTTP/2 streams that we reset because of the peer's errors before closing the connection.
pub const MAX_ERROR_RESETS: usize = 64;
/// Burst budget for HTTP/2 frames other than DATA, HEADERS and CONTINUATION. PING, SETTINGS, `WINDOW_UPDATE` and the
/// like cost one unit each, and a flood of them closes the connection.
pub const FRAME_CREDIT: u32 = 1_000;
/// Units of frame credit restored each second.
pub const FRAME_CREDIT_PER_SECOND: u32 = 20;
/// Units of frame credit restored by each request, which has its own limits. A download comes with window updates.
pub const FRAME_CREDIT_PER_REQUEST: u32 = 4;
/// Units of frame credit that a `RST_STREAM` costs: more than [`FRAME_CREDIT_PER_REQUEST`].
pub const RESET_COST: u32 = 8;
/// Interval between HTTP/2 keep-alive pings.
pub const PING_INTERVAL: Duration = Duration::from_secs(20);
/// Maximum time to wait for the reply to a ping.
pub const PING_TIMEOUT: Duration = Duration::from_secs(10);
/// Number of concurrent requests admitted even under the worst memory pressure. Memory that is never released must not
/// block the node permanently.
pub const MIN_CONCURRENT_REQUESTS: usize = 32;
/// Maximum number of unread bytes that an HTTP/2 peer may send on a connection.
pub const MAX_CONNECTION_WINDOW: u32 = 256 * 1024;
/// Maximum number of unread bytes that an HTTP/2 peer may send on a stream.
pub const MAX_STREAM_WINDOW: u32 = 64 * 1024;
/// How long a browser may cache a CORS preflight response, in seconds. The response never changes.
pub const CORS_MAX_AGE_SECONDS: u32 = 3600;
/// Default limit on failed authentications per source. It tolerates a client that retries an outdated secret every
/// second, but is too low to help with guessing.
pub const AUTH_FAILURE_LIMITS: ThrottleLimits = ThrottleLimits { burst: 300, per_minute: 60 };
/// Limit per IP address on device codes, pushed requests and federation registrations together, for clients without
/// credentials. It lets a large class sign in at the same time, but stops anyone from filling the replicas' disks.
pub const DEVICE_CODE_LIMITS: ThrottleLimits = ThrottleLimits { burst: 1_000, per_minute: 300 };
/// Maximum length of an error description in bytes. The rest is truncated.
pub const MAX_DESCRIPTION: usize = 256;

/// The limits above as rows of the limits reference: name, value and rationale.
pub const REFERENCE_TABLE: &[(&str, &str, &str)] = &[
    ("Size of a form", "64 KiB", "enough for a token and a few hundred scopes"),
    (
        "Size of a form with an image or long text",
        "256 KiB",
        "enough for a logo, or an AUP in which every character is encoded",
    ),
    (
        "Size of a JSON body (admin API)",
        "1 MiB (8 MiB for the simulation of `config plan`)",
        "enough for a client with all its scopes and keys",
    ),
    ("Parameters per form", "96", "enough for the settings of a SAML federation"),
    ("Length of a form parameter's name", "128 bytes", "at least three times the longest name"),
    ("Length of a URI", "8 KiB", "no valid request is longer"),
    ("Total size of a request's headers", "16 KiB", "twice what the largest token needs"),
    ("Headers per request", "100", "browsers send about twenty"),
    ("Size of HTTP Basic credentials", "4 KiB", "enough for the longest client ID and secret, percent-encoded"),
    ("Size of an access token", "8 KiB", "the largest token that is issued"),
    ("Time for a body to arrive", "30 s", "a slow sender holds memory in the meantime"),
    ("Minimum body transfer rate after 5 s", "4 KiB/s", "any real network is faster"),
    (
        "Request body that is read and discarded after an early rejection",
        "1 MiB, 2 s",
        "lets the client finish sending and receive the error",
    ),
    ("Time for a TLS handshake", "10 s", "a silent peer holds a connection in the meantime"),
    (
        "Size and timeout of a PROXY protocol header",
        "4 KiB, 3 s",
        "enough for the addresses and the client's TLS details",
    ),
    (
        "Time for HTTP/1 request headers to arrive (also the keep-alive timeout)",
        "20 s",
        "a slow sender holds a connection in the meantime",
    ),
    (
        "Time for a connection's first request",
        "30 s",
        "the timeouts for the TLS handshake and the request headers combined",
    ),
    ("Time for a new connection's first request during shutdown", "250 ms", "the request may already be on its way"),
    ("Minimum rate for reading pending responses", "16 KiB in 10 s", "a slow reader holds memory in the meantime"),
    (
        "Time from receiving a request's headers to sending the last byte of the response",
        "1 min",
        "far more than any response needs; applies to each chunk of a streamed file",
    ),
    ("Kernel send buffer per connection", "128 KiB", "holds the data that a peer has not read"),
    ("Send buffer per HTTP/2 stream", "64 KiB", "holds the data that a peer has not read, for each stream"),
    ("Idle time on a connection", "90 s", "longer than any request takes"),
    (
        "Concurrent requests that are admitted regardless of memory use",
        "32",
        "the node must keep serving even if its memory use never falls",
    ),
    ("Unread bytes per HTTP/2 connection and stream", "256 KiB and 64 KiB", "they are buffered until they are read"),
    ("Concurrent HTTP/2 streams", "128", "bounds a connection's memory"),
    ("HTTP/2 streams that a peer resets before the node accepts them", "20", "more indicate a rapid reset attack"),
    ("HTTP/2 control frames", "1000, plus 20 per second and 4 per request", "stops floods of PING or SETTINGS"),
    (
        "Cost of an HTTP/2 reset, in control frames",
        "8",
        "more than the 4 frames that each request adds to the allowance",
    ),
    ("HTTP/2 streams that the node resets because of the peer's errors", "64", "more indicate an attack"),
    (
        "Unauthenticated device authorization, pushed authorization and federation registration requests per IP address",
        "1000, plus 300 per minute",
        "one budget for all three, because each creates a record on every node; metadata document fetches share it",
    ),
];
