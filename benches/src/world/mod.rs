//! The processes under test and their clients: the same as in the tests, plus what only benchmarks need.

mod application;
mod browser;
mod cluster;
pub(crate) mod flush_delay;
pub(crate) mod http;
mod metrics;
mod people;
mod realm;
mod start;
mod tls;
mod under;

pub(crate) use application::{Refresh, code, register, tokens};
pub(crate) use browser::{Browser, browser, login_form, sign_in};
pub(crate) use cluster::{Cluster, voters};
pub(crate) use metrics::Metrics;
pub(crate) use people::{join_groups, make_people};
pub(crate) use realm::{SCOPE, ask_token, basic, encoded, form, machine, make_realm, send_token};
pub(crate) use start::{START_WITHIN, plain_site, ready_within, start_nodes};
pub(crate) use tls::{NAME, Tls};
pub(crate) use under::Under;
