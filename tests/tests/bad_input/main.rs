//! Table-driven tests of bad input over the network: every row must get the expected response, and each table must
//! leave the cluster as it was.

mod administration;
mod authentication;
mod authorization;
mod codes;
mod content_types;
mod data_dirs;
mod fixture;
mod forged_tokens;
mod forms;
mod framing;
mod http2;
mod join_tokens;
mod methods;
mod paths;
mod peer_port;
mod provisioning;
mod scopes;
mod sessions;
mod userinfo;

use anyhow::{Context as _, Result};

use crate::fixture::Fixture;

/// Runs these tables in sequence. With `WOAD_TABLE=forms`, runs only those whose names contain `forms`.
macro_rules! tables {
    ($world:ident: $($module:ident::$table:ident,)+) => {
        $(
            let name = concat!(stringify!($module), "::", stringify!($table));
            if std::env::var("WOAD_TABLE").is_ok_and(|wanted| !name.contains(&wanted)) {
                println!("left out: {name}");
            } else {
                println!("{name}");
                $module::$table(&mut $world).await.context(name)?;
                $world.assert_table_passed(name).await.context(name)?;
            }
        )+
    };
}

/// All tables share one cluster, so no table may leave state behind that affects another.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_table_gets_the_expected_responses_and_leaves_the_cluster_healthy() -> Result<()> {
    let mut world = Fixture::new().await?;
    tables! { world:
        administration::malformed_bodies_and_invalid_values_return_400_and_change_nothing,
        administration::invalid_admin_api_paths_and_queries_are_rejected,
        authentication::unauthenticated_clients_are_rejected,
        authentication::unknown_disabled_and_foreign_clients_look_like_a_wrong_secret,
        authorization::unregistered_redirect_uris_are_never_redirected_to,
        authorization::invalid_requests_redirect_back_with_an_error_and_no_code,
        codes::altered_codes_and_refresh_tokens_are_invalid_grants,
        forged_tokens::forged_truncated_and_foreign_tokens_are_inactive,
        forged_tokens::client_revokes_only_its_own_tokens_and_introspects_only_with_permission,
        forms::malformed_duplicate_and_oversized_parameters_are_invalid_requests,
        framing::ambiguous_and_oversized_requests_are_rejected_and_the_connection_closed,
        http2::frame_floods_close_only_their_own_connection,
        content_types::compressed_bodies_and_wrong_content_types_are_rejected_unread,
        content_types::java_clients_get_a_token,
        content_types::client_that_is_still_sending_receives_the_error_response,
        methods::wrong_methods_return_405_with_the_allowed_methods,
        paths::non_canonical_paths_and_hosts_are_rejected,
        peer_port::peer_calls_are_accepted_only_from_members_under_their_own_identity,
        provisioning::filters_are_bounded_and_never_exhaust_the_stack,
        provisioning::invalid_user_bodies_are_rejected_with_a_scim_error_type,
        provisioning::malformed_json_and_unauthorized_tokens_are_rejected,
        scopes::no_spelling_of_a_scope_exceeds_the_allowed_scopes,
        sessions::sign_in_replaces_a_planted_session_id,
        sessions::forged_and_oversized_login_forms_are_rejected,
        userinfo::userinfo_requires_exactly_one_user_access_token_in_the_header_or_form,
    }
    world.finish().await
}
