//! The processes under test and their clients: the same as in the tests, plus what only benchmarks need.

mod application;
mod browser;
mod cluster;
pub(crate) mod flush_delay;
pub(crate) mod http;
mod metrics;
mod realm;
mod start;
mod tls;
mod users;
mod wrapper;

pub(crate) use application::{RefreshMode, obtain_code, obtain_tokens, register_application};
pub(crate) use browser::{Browser, fill_login_form, open_browser, sign_in};
pub(crate) use cluster::{BenchCluster, count_voters};
pub(crate) use metrics::MetricsSample;
pub(crate) use realm::{
    SCOPE, basic_auth_header, create_realm, encode_form, register_machine_client, request_with_token, token_request,
    url_encode,
};
pub(crate) use start::{START_TIMEOUT, plain_site, start_nodes, wait_until_ready};
pub(crate) use tls::{ClientTls, SERVER_NAME};
pub(crate) use users::{create_users_with_passwords, join_groups};
pub(crate) use wrapper::ProcessWrapper;
