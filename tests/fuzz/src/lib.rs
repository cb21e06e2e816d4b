//! Fuzz targets: one for every parser of untrusted input, each checking an invariant that must hold for any input.
//!
//! A target is a function that panics when its invariant is violated. `tests/replay.rs` calls these functions on the
//! stable toolchain with the committed corpora, every input that ever caused a failure, and the inputs that [`mutate`]
//! derives from them. `libfuzzer/` calls the same functions with coverage guidance (`make fuzz`).

#![expect(clippy::missing_panics_doc, reason = "a target says by a panic that its invariant is broken")]

mod fixture;
mod jws;
pub mod mutate;
mod replica;
mod saml_fixture;
mod script;
pub mod targets;

/// A fuzz target: a parser of untrusted input, and the invariant that it must keep.
pub struct Target {
    /// The name of the target, and of its directories under `corpus` and `crashes`.
    pub name: &'static str,
    /// Feeds one input to the parser. Panics if the invariant is violated.
    pub run: fn(&[u8]),
    /// Returns the initial inputs. Where the format has an encoder, the encoder produces them.
    pub seeds: fn() -> Vec<Vec<u8>>,
    /// The tokens of the input format that mutations insert.
    pub dictionary: &'static [&'static str],
    /// The number of mutated inputs in one test run, chosen to take about a second.
    pub rounds: u32,
}

/// Invokes a macro with the module names of all targets.
#[macro_export]
macro_rules! for_each_target {
    ($then:ident) => {
        $then! {
            addresses, attribute_certificate, audit_chain, authority_policy, authorize_query, backup_manifest,
            backup_segment, basic_auth, certificate, certificate_chain, client_assertion, client_metadata, cluster_rows,
            config_environment, config_file, cookie, distinguished_name, dpop_proof, entity_statement, entry,
            entry_script, form, host, import_lines, join_token, jti, jwt, jwt_claims, keys, log_record, password_hash,
            path_scope, peer_message, policy_scope, proxy_protocol, recovery_bundle, redirect_uri, request_headers,
            request_object, revocation_list, rewritten_row, saml, saml_assertion, saml_response, scim_conditions,
            scim_filter, scim_patch, scim_resource, scim_search, scopes, signed_request, snapshot_stream, ssh_key,
            stored_state, trusted_proxy, user_certificate, user_name, voms_request
        }
    };
}

fn text_seeds(strings: &[&str]) -> Vec<Vec<u8>> {
    strings.iter().map(|text| text.as_bytes().to_vec()).collect()
}

/// Returns the input as text, or `None` if it is not valid UTF-8.
fn as_utf8(data: &[u8]) -> Option<&str> {
    std::str::from_utf8(data).ok()
}
