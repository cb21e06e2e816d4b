//! Checks the stored encoding of identity source records.

use prost::Message as _;

use super::*;
use crate::golden::{compare, hex};

#[test]
fn record_encoding_is_stable() {
    let source = IdentitySource {
        kind: "ldap".into(),
        settings: [("base".to_owned(), "dc=lab".to_owned())].into(),
        secrets: [("bind_password".to_owned(), vec![1, 2])].into(),
        created_ms: 4,
        modified_ms: 5,
        checks_passwords: true,
        login_validity_ms: 7,
        accepts_scim: true,
    };
    let key = ScimKey { created_ms: 1, expires_ms: 2, used_ms: 3 };
    let report = SyncReport {
        began_ms: 1,
        ended_ms: 2,
        full: true,
        dry_run: true,
        error: "f".into(),
        read: 6,
        created: 7,
        changed: 8,
        moved: 9,
        suspended: 10,
        skipped: 11,
        pending_suspensions: 12,
        notes: vec!["n".into()],
        omitted_notes: 14,
        removed: 15,
    };
    let runs = SyncState {
        requested_runs: 1,
        completed_runs: 2,
        dry_run_requested: true,
        approved_suspensions: 4,
        last_report: Some(report),
        succeeded_ms: 6,
        full_ms: 7,
        pending_suspensions: 8,
        server: "s".into(),
        certificate_expires_ms: 10,
        settings_revision: 11,
        feeds: vec![MetadataFeed {
            url: "u".into(),
            idp_count: 2,
            valid_until_ms: 3,
            last_error: "f".into(),
            first_loaded_ms: 0,
        }],
        generation: 13,
        ..SyncState::default()
    };
    let idp = SamlIdpRecord {
        entity_id: "e".into(),
        names: [("en".to_owned(), "n".to_owned())].into(),
        keywords: "k".into(),
        certificates: vec![vec![4]],
        sign_in_url: "i".into(),
        logout_url: "o".into(),
        logout_response_url: "r".into(),
        scopes: vec!["s".into()],
        categories: vec!["c".into()],
        valid_until: Some(10),
        ..SamlIdpRecord::default()
    };
    let idp_session = crate::authentication::session::SamlIdpSession {
        source: "m".into(),
        idp_entity_id: "e".into(),
        name_id: "n".into(),
        format: "f".into(),
        name_qualifier: "q".into(),
        sp_name_qualifier: "s".into(),
        session_index: "i".into(),
    };
    let session =
        crate::authentication::session::Session { idp_session: Some(Box::new(idp_session)), ..Default::default() };
    let encoded = [
        source.encode_to_vec(),
        key.encode_to_vec(),
        runs.encode_to_vec(),
        idp.encode_to_vec(),
        session.encode_to_vec(),
        PostedSamlResponse { sealed_content: vec![1], expires_ms: 2 }.encode_to_vec(),
    ];
    compare("identity-managers.txt", &(encoded.map(|bytes| hex(&bytes)).join("\n") + "\n"));
}
