//! The harness for system tests: real `woad` processes on loopback, accessed the way users, operators and attackers
//! access them.
//!
//! A [`Cluster`] starts the processes. A [`Node`] can be killed, paused, resumed and restarted. [`AdminClient`] calls
//! its operations socket, [`HttpsEndpoint`] calls its HTTPS listener, [`raw_connection`] sends bytes that no client would send,
//! and [`peer`] calls its peer port. Tests wait for conditions, never for a fixed time, and end with
//! [`Cluster::finish`], which checks what must hold after every test: the nodes are running and have the same state,
//! there was no panic and no internal error, the logs contain no secrets, and each log field has a single type.
//!
//! Environment variables:
//! - `WOAD_BIN_DIR`: the directory of the programs under test (default: the target directory of the test itself).
//! - `WOAD_REQUIRE_ALL=1`: fails a test that would otherwise be skipped on this machine.
//! - `WOAD_PYTHON`, `WOAD_NODE_MODULES` and `WOAD_ARTIFACTS`: set by `scripts/test.sh`.

mod admin_client;
mod application;
mod browser;
mod ca;
mod cluster;
mod cluster_lock;
mod device_flow;
mod dir_contents;
mod document_server;
mod endpoint;
mod exim;
mod external_program;
mod fake_clock;
pub mod guide;
pub mod hosts;
mod html;
mod load;
mod load_balancer;
mod log_fields;
mod mariadb;
mod node;
mod node_spec;
pub mod peer;
mod peer_proxy;
mod ports;
mod private_key_jwt;
mod program;
pub mod raw_connection;
mod read_replica;
mod realm;
mod replicated_state;
mod response;
mod rolling_upgrade;
pub mod saml;
mod scim;
mod skip;
mod slapd;
mod small_disk;
mod smtp_sink;
mod test_size;
pub mod tools;
mod transport;
mod user;
mod vo;
mod wait;
mod webhook_server;

pub use admin_client::AdminClient;
pub use application::{CHALLENGE, ClientType, TestApplication, TokenSet, VERIFIER};
pub use browser::{Browser, BrowserPage};
pub use ca::TestCa;
pub use cluster::{Cluster, ClusterSetup};
pub use device_flow::DeviceCodes;
pub use dir_contents::read_dir_contents;
pub use document_server::DocumentServer;
pub use endpoint::HttpsEndpoint;
pub use exim::Exim;
pub use external_program::{ExternalProgram, create_artifacts_dir, find_chromium, find_node_modules, find_python};
pub use fake_clock::FakeClock;
pub use html::{HtmlForm, parse_forms, unescape_html};
pub use load::{AcknowledgedWrites, BackgroundWriters};
pub use load_balancer::LoadBalancer;
pub use mariadb::MariaDb;
pub use node::{HOST, Node, OTHER_HOST, THIRD_HOST};
pub use node_spec::{NodeSpec, wrap_command};
pub use peer_proxy::PeerProxy;
pub use ports::free as free_address;
pub use private_key_jwt::PrivateKeyJwtClient;
pub use program::find_program;
pub use realm::{Client, Realm};
pub use replicated_state::read_replicated_state;
pub use response::HttpResponse;
pub use rolling_upgrade::{LeaderOrder, run_rolling_upgrade};
pub use scim::ScimClient;
pub use skip::skip_test;
pub use slapd::Slapd;
pub use small_disk::SmallDisk;
pub use smtp_sink::{ReceivedEmail, SmtpSink};
pub use test_size::{is_full_run, quick_or_full};
pub use transport::{BrowserTransport, RoundRobinTransport};
pub use user::{PASSWORD, TestUser};
pub use vo::TestVo;
pub use wait::eventually;
pub use webhook_server::WebhookServer;
