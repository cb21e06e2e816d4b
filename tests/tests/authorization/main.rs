//! System tests of roles, access decisions, events, configuration as code, and the token verification libraries.

mod authzen;
mod client_access;
mod client_credentials;
mod config_as_code;
mod custom_claims;
mod denial_records;
mod events;
mod extension_fixture;
mod external_step;
mod fixture;
mod hook_examples;
mod hooks;
mod outbound_scim;
mod receiver;
mod sign_in_rules;
mod site_tokens;
mod sites;
mod token_roles;
mod unreliable_delivery;
mod verifier_libraries;
