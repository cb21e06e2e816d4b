//! Converts a user's edits of their own client to client registration metadata.

use raft_store_core::Abort;
use woad_http::Form;
use woad_identity::ClientId;
use woad_identity::client::registration::Metadata;
use woad_identity::client::{Client, object};
use woad_identity::realm::Realm;
use woad_ui::written::Written;

use crate::client_form::{ADDRESSES, CONTACTS, HOME, NAME, SCOPE, addresses, lines};

/// The maximum size of the undo fields, which are carried in a URL.
const ROOM: usize = 1024;

/// The changes that a form makes to a client's metadata.
pub(super) struct Changes {
    /// The client's complete new metadata.
    pub(super) metadata: Metadata,
    /// The values that other users have saved in the meantime, by field.
    pub(super) clashes: Vec<(&'static str, String)>,
    /// The form fields that restore the previous values; empty if nothing changed.
    pub(super) undo: Vec<(String, String)>,
}

/// Returns the client's current registration metadata.
fn said(id: &ClientId, client: &Client, realm: &Realm) -> Result<Metadata, Abort> {
    let corrupt = |_| Abort::corrupt("client");
    let said: Metadata = serde_json::to_value(object(id, client)?).and_then(serde_json::from_value).map_err(corrupt)?;
    Ok(Metadata {
        // Omitting the method keeps it unchanged. It may be one that only an operator can choose.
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

    /// Returns the undo fields, if they are short enough for a URL.
    pub(super) fn way_back(&self) -> Option<Vec<(&str, &str)>> {
        let length: usize = self.undo.iter().map(|(name, value)| name.len() + value.len()).sum();
        (length <= ROOM).then(|| self.undo.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect())
    }
}
