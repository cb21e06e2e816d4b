//! What somebody changed of an application of theirs, as the application itself would say it.

use raft_store_core::Abort;
use woad_http::Form;
use woad_identity::ClientId;
use woad_identity::client::registration::Metadata;
use woad_identity::client::{Client, object};
use woad_identity::realm::Realm;
use woad_ui::written::Written;

use crate::client_form::{ADDRESSES, CONTACTS, HOME, NAME, SCOPE, addresses, lines};

/// Longest text that an address takes along, so that a change can be taken back.
const ROOM: usize = 1024;

/// See the module's documentation.
pub(super) struct Changes {
    /// All that the application says of itself from now on.
    pub(super) metadata: Metadata,
    /// What others have written meanwhile, by field.
    pub(super) clashes: Vec<(&'static str, String)>,
    /// The form that brings back what was there; empty: nothing was changed.
    pub(super) undo: Vec<(String, String)>,
}

/// What it says of itself now.
fn said(id: &ClientId, client: &Client, realm: &Realm) -> Result<Metadata, Abort> {
    let corrupt = |_| Abort::corrupt("client");
    let said: Metadata = serde_json::to_value(object(id, client)?).and_then(serde_json::from_value).map_err(corrupt)?;
    Ok(Metadata {
        // Left out, it stays: it may be one that only an operator chooses.
        token_endpoint_auth_method: None,
        id_token_signed_response_alg: Some(client.id_token_alg(realm)?.name().to_owned()),
        ..said
    })
}

impl Changes {
    pub(super) fn of(form: &Form, id: &ClientId, client: &Client, realm: &Realm) -> Result<Self, Abort> {
        let mut all = Self { metadata: said(id, client, realm)?, clashes: Vec::new(), undo: Vec::new() };
        let fields = [
            (NAME, client.client_name.clone()),
            (ADDRESSES, client.redirect_uris.join("\n")),
            (SCOPE, client.scope.clone()),
            (HOME, client.client_uri.clone()),
            (CONTACTS, client.contacts.join("\n")),
        ];
        for (field, now) in fields {
            match Written::of(form, field, &now) {
                Written::Same => {}
                Written::Clash(theirs) => all.clashes.push((field, theirs)),
                Written::New(text) => {
                    all.undo.extend([(field.to_owned(), now), (format!("was-{field}"), text.clone())]);
                    all.say(field, text);
                }
            }
        }
        Ok(all)
    }

    fn say(&mut self, field: &str, text: String) {
        let said = &mut self.metadata;
        match field {
            NAME => said.client_name = Some(text),
            ADDRESSES => said.redirect_uris = Some(addresses(&text)),
            SCOPE => said.scope = Some(text),
            HOME => said.client_uri = Some(addresses(&text).join(" ")),
            _ => said.contacts = Some(lines(&text)),
        }
    }

    /// The way back, if it is short enough for an address.
    pub(super) fn way_back(&self) -> Option<Vec<(&str, &str)>> {
        let length: usize = self.undo.iter().map(|(name, value)| name.len() + value.len()).sum();
        (length <= ROOM).then(|| self.undo.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect())
    }
}
