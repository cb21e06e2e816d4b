//! The processes under test and their clients: the same as in the tests, plus what only benchmarks need.

mod application;
mod browser;
mod cluster;
pub(crate) mod flush_delay;
pub(crate) mod http;
mod metrics;
mod users;
mod realm;
mod start;
mod tls;
mod wrapper;

pub(crate) use application::{RefreshMode, obtain_code, register_application, obtain_tokens};
pub(crate) use browser::{Browser, open_browser, fill_login_form, sign_in};
pub(crate) use cluster::{BenchCluster, count_voters};
pub(crate) use metrics::MetricsSample;
pub(crate) use users::{join_groups, create_users_with_passwords};
pub(crate) use realm::{SCOPE, token_request, basic_auth_header, url_encode, encode_form, register_machine_client, create_realm, request_with_token};
pub(crate) use start::{START_TIMEOUT, plain_site, wait_until_ready, start_nodes};
pub(crate) use tls::{SERVER_NAME, ClientTls};
pub(crate) use wrapper::ProcessWrapper;
