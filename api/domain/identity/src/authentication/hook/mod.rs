//! HTTP hooks, which a realm asks at registration, at sign-in and before it issues a token (ADR 0078).
//!
//! No transaction waits for a hook. An operation that needs one fails with a [`HookQuery`] once everything else is in
//! order. The caller sends that query, and repeats the operation with the [`HookAnswers`].

mod answer;
mod attributes;
mod endpoint;
mod manage;
mod pending;
mod query;
mod record;
mod settings;

pub use answer::{HookAnswer, HookAnswers, HookVerdict, InvalidHookResponseError};
pub use attributes::store_attributes;
pub use endpoint::{
    ExternalStep, HookCredential, HookEndpoint, MAX_CLAIM_BYTES, MAX_RESPONSE_BYTES, load_endpoints, prepare_test,
};
pub use manage::{HookSecret, SavedHook, delete, find_secret_time_ms, list, list_for_token, set, set_disabled};
pub(crate) use manage::{list_for_client, remove_client};
pub(crate) use pending::find_for_token;
pub use pending::{TokenRequestFacts, find_for_code, find_for_registration, find_for_sign_in};
pub use query::HookQuery;
pub use record::HookPoint;
pub(crate) use record::Hooks;
pub use settings::{HookError, HookSettings, MAX_HOOK_CLIENTS, MAX_HOOKS};
