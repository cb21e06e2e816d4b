//! Converts a user's edits of their own client to client registration metadata.

use raft_store_core::AbortError;
use woad_http::Form;
use woad_identity::ClientId;
use woad_identity::clients::client::registration::ClientMetadata;
use woad_identity::clients::client::{Client, to_object};
use woad_identity::realms::realm::Realm;
use woad_ui::field_change::FieldChange;

use crate::client_form::{
    CONTACTS, HOME_PAGE, NAME, PKCE, REDIRECT_URIS, SCOPE, non_empty_lines, parse_urls, pkce_value,
};

/// The maximum size of the undo fields, which are carried in a URL.
const MAX_UNDO_BYTES: usize = 1024;

/// The changes that a form makes to a client's metadata.
pub(super) struct MetadataChanges {
    /// The client's complete new metadata.
    pub(super) metadata: ClientMetadata,
    /// The values that other users have saved in the meantime, by field.
    pub(super) conflicts: Vec<(&'static str, String)>,
    /// The form fields that restore the previous values; empty if nothing changed.
    pub(super) undo: Vec<(String, String)>,
}

/// Returns the client's current registration metadata.
fn current_metadata(id: &ClientId, client: &Client, realm: &Realm) -> Result<ClientMetadata, AbortError> {
    let corrupt = |_| AbortError::corrupt("client");
    let metadata: ClientMetadata =
        serde_json::to_value(to_object(id, client)?).and_then(serde_json::from_value).map_err(corrupt)?;
    Ok(ClientMetadata {
        // Omitting the method keeps it unchanged. It may be one that only an administrator can choose.
        token_endpoint_auth_method: None,
        id_token_signed_response_alg: Some(client.id_token_alg(realm)?.name().to_owned()),
        ..metadata
    })
}

impl MetadataChanges {
    pub(super) fn from_form(form: &Form, id: &ClientId, client: &Client, realm: &Realm) -> Result<Self, AbortError> {
        let mut changes =
            Self { metadata: current_metadata(id, client, realm)?, conflicts: Vec::new(), undo: Vec::new() };
        let fields = [
            (NAME, client.client_name.clone()),
            (REDIRECT_URIS, client.redirect_uris.join("\n")),
            (SCOPE, client.scope.clone()),
            (HOME_PAGE, client.client_uri.clone()),
            (PKCE, pkce_value(client).to_owned()),
            (CONTACTS, client.contacts.join("\n")),
        ];
        for (field, current) in fields {
            match FieldChange::from_form(form, field, &current) {
                FieldChange::Unchanged => {}
                FieldChange::Conflict(concurrent_value) => changes.conflicts.push((field, concurrent_value)),
                FieldChange::Updated(text) => {
                    changes.undo.extend([(field.to_owned(), current), (format!("was-{field}"), text.clone())]);
                    changes.set_field(field, text);
                }
            }
        }
        Ok(changes)
    }

    fn set_field(&mut self, field: &str, text: String) {
        let metadata = &mut self.metadata;
        match field {
            NAME => metadata.client_name = Some(text),
            REDIRECT_URIS => metadata.redirect_uris = Some(parse_urls(&text)),
            PKCE => metadata.code_challenge_method = Some(text),
            SCOPE => metadata.scope = Some(text),
            HOME_PAGE => metadata.client_uri = Some(parse_urls(&text).join(" ")),
            _ => metadata.contacts = Some(non_empty_lines(&text)),
        }
    }

    /// Returns the undo fields, if they are short enough for a URL.
    pub(super) fn undo_fields(&self) -> Option<Vec<(&str, &str)>> {
        let length: usize = self.undo.iter().map(|(name, value)| name.len() + value.len()).sum();
        (length <= MAX_UNDO_BYTES)
            .then(|| self.undo.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect())
    }
}
