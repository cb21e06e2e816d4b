//! The harness for system tests: real `woad` processes on loopback, accessed the way users, operators and attackers
//! access them.
//!
//! A [`Cluster`] starts the processes. A [`Node`] can be killed, paused, resumed and restarted. [`Admin`] calls its
//! operations socket, [`Endpoint`] calls its HTTPS listener, [`raw`] sends bytes that no client would send, and
//! [`peer`] calls its peer port. Tests wait for conditions, never for a fixed time, and end with [`Cluster::finish`],
//! which checks what must hold after every test: the nodes are running and have the same state, there was no panic and
//! no internal error, the logs contain no secrets, and each log field has a single type.
//!
//! Environment variables:
//! - `WOAD_BIN_DIR`: the directory of the programs under test (default: the target directory of the test itself).
//! - `WOAD_REQUIRE_ALL=1`: fails a test that would otherwise be skipped on this machine.
//! - `WOAD_PYTHON`, `WOAD_NODE_MODULES` and `WOAD_ARTIFACTS`: set by `scripts/test.sh`.

mod admin;
mod answer;
mod application;
mod authority;
mod browser;
mod cluster;
mod content;
mod device;
mod documents;
mod endpoint;
mod exchange;
mod exercised;
mod exim;
mod false_clock;
mod foreign;
mod gate;
pub mod guide;
mod hook;
pub mod hosts;
mod html;
mod load;
mod log_fields;
mod mail_sink;
mod mariadb;
mod middle;
mod node;
pub mod peer;
mod person;
mod ports;
mod program;
pub mod raw;
mod realm;
pub mod saml;
mod scim;
mod service;
mod site;
mod size;
mod slapd;
mod small_disk;
mod state;
pub mod tools;
mod transport;
mod turn;
mod vo;
mod wait;

pub use admin::Admin;
pub use answer::Answer;
pub use application::{Application, CHALLENGE, Kind, Tokens, VERIFIER};
pub use authority::Authority;
pub use browser::{Browser, Page};
pub use cluster::{Cluster, Setup};
pub use content::content_of;
pub use device::DeviceCodes;
pub use documents::Documents;
pub use endpoint::Endpoint;
pub use exchange::{Leader, exchange};
pub use exercised::not_exercised;
pub use exim::Exim;
pub use false_clock::FalseClock;
pub use foreign::{Foreign, artifacts, node_modules, python};
pub use gate::Gate;
pub use hook::Hook;
pub use html::{Form, forms, unescaped};
pub use load::{Acknowledged, Writers};
pub use mail_sink::{MailSink, ReceivedMail};
pub use mariadb::MariaDb;
pub use middle::Middle;
pub use node::{HOST, Node, OTHER_HOST};
pub use person::{PASSWORD, Person};
pub use ports::free as free_address;
pub use program::program;
pub use realm::{Client, Realm};
pub use scim::Scim;
pub use service::Service;
pub use site::{Site, behind};
pub use size::sized;
pub use slapd::Slapd;
pub use small_disk::SmallDisk;
pub use state::state_of;
pub use transport::{RoundRobin, Transport};
pub use vo::TestVo;
pub use wait::eventually;
