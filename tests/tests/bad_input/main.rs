//! Table-driven tests of bad input over the network: every row must get the expected response, and each table must
//! leave the cluster as it was.

#![expect(clippy::indexing_slicing, reason = "a test may stop at the first surprise")]

mod administration;
mod authentication;
mod authorization;
mod codes;
mod data_folders;
mod forged_tokens;
mod forms;
mod framing;
mod http2;
mod joining;
mod media;
mod methods;
mod paths;
mod peer_port;
mod provisioning;
mod scopes;
mod sessions;
mod userinfo;
mod world;

use anyhow::{Context as _, Result};

use crate::world::World;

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
                $world.is_as_good_as_before(name).await.context(name)?;
            }
        )+
    };
}

/// All tables share one cluster, so no table may leave state behind that affects another.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_table_has_its_right_answers_and_leaves_the_cluster_as_it_was() -> Result<()> {
    let mut world = World::new().await?;
    tables! { world:
        administration::bad_documents_and_values_are_400_and_change_nothing,
        administration::bad_paths_and_queries_of_the_administration_are_refused,
        authentication::clients_that_do_not_prove_who_they_are_get_nothing,
        authentication::unknown_disabled_and_foreign_clients_look_like_a_wrong_secret,
        authorization::nobody_is_sent_to_an_address_that_is_not_registered,
        authorization::bad_requests_go_back_with_the_right_error_and_without_a_code,
        codes::a_code_or_refresh_token_that_is_not_exactly_right_is_an_invalid_grant,
        forged_tokens::forged_truncated_and_foreign_tokens_are_inactive,
        forged_tokens::a_client_revokes_its_own_tokens_only_and_introspects_only_if_it_may,
        forms::malformed_duplicate_and_oversized_parameters_are_invalid_requests,
        framing::requests_that_can_be_read_in_two_ways_or_are_too_large_are_refused_and_the_connection_closed,
        http2::floods_of_frames_end_their_connection_and_nothing_else,
        media::bodies_of_another_type_or_compressed_are_refused_unread,
        media::java_programs_get_a_token,
        media::who_still_sends_reads_why_it_is_refused,
        methods::wrong_methods_are_405_and_name_the_right_ones,
        paths::other_spellings_of_a_path_or_host_lead_nowhere,
        peer_port::only_members_are_heard_and_only_in_their_own_name,
        provisioning::filters_are_bounded_and_never_exhaust_the_stack,
        provisioning::bodies_that_are_no_people_are_refused_by_name,
        provisioning::bytes_that_are_no_json_and_tokens_that_may_not_are_refused,
        scopes::no_spelling_of_a_scope_is_wider_than_what_the_client_has,
        sessions::a_session_that_somebody_planted_is_not_the_one_that_signs_in,
        sessions::forms_of_others_and_huge_forms_are_refused,
        userinfo::userinfo_takes_one_access_token_of_a_person_in_its_place,
    }
    world.finish().await
}
