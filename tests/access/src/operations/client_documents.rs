//! A client that is identified by its metadata document.

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::Timestamp;
use serde_json::json;
use woad_identity::ClientId;
use woad_identity::clients::client::registration::document::{self, FetchedDocument};
use woad_identity::protocols::oauth::authorize::AuthorizationRequest;

use super::Performer::{Member, Operator, Visitor};
use super::{Call, Operation, settings};
use crate::outcome::rejected;
use crate::world::{REDIRECT_URI, SecretKind, Stage};

const CLIENT_ID: &str = "https://app.example/client";

pub(super) const OPERATIONS: &[Operation] = &[
    Operation::new(
        "accept metadata documents from <app.example|app.example|other.example>",
        Operator,
        1,
        |world, call| settings::set(world, call, "client_document_sources", call.word(0)),
    ),
    Operation::new("consent to the metadata document", Member, 1, |world, call| {
        let session = call.secret(world, SecretKind::Session)?;
        let parameters = [
            ("client_id", CLIENT_ID),
            ("response_type", "code"),
            ("scope", "openid"),
            ("code_challenge", "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM"),
            ("code_challenge_method", "S256"),
        ];
        let parameters = parameters.map(|(name, value)| (name.to_owned(), value.to_owned()));
        let request = AuthorizationRequest::parse(&parameters).map_err(rejected)?.request;
        world.approve_request(&session, &request.with_document(Some(Arc::new(fetch(call, 0)))))?;
        world.journal.admit(Stage::Authorization, &session);
        Ok(())
    }),
    Operation::new("fetch a changed metadata document", Visitor, 1, |world, call| {
        world.change(|tx, realm| document::refresh(tx, &realm.key, &fetch(call, 1), &call.caller))
    }),
];

/// Returns a version of the document. A higher version counts as fetched later.
fn fetch(call: &Call<'_>, version: u64) -> FetchedDocument {
    let name = format!("Assistant {version}");
    let body = json!({"client_id": CLIENT_ID, "client_name": name, "redirect_uris": [REDIRECT_URI], "scope": "openid"});
    let (id, now) = (ClientId::parse(CLIENT_ID).unwrap(), Timestamp(call.facts.now + version));
    FetchedDocument::parse(&id, body.to_string().as_bytes(), now, Duration::ZERO).unwrap()
}
