//! Creates a client under the ID that the user entered, or under one derived from its name.

use axum::response::Response;
use raft_store_core::{AbortError, Read, Timestamp};
use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::is_combining_mark;
use woad_identity::access::{self, Permission};
use woad_identity::clients::client::{
    self, Client, ClientPatch, ClientSecret, CreateClientError, CreatedClient, InvalidClientError, NewClient,
};
use woad_identity::realms::realm;
use woad_identity::{ClientId, fail};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::{FormInput, InputKind};

use super::{find_client, href};
use crate::panel::{checkbox_input, field_value, optional_input};

const FIELD: &str = "client_id";
/// IDs that are never derived: the default client of `woadctl login`, and the path of the form for a new client.
const RESERVED_IDS: [&str; 2] = ["woadctl", "new"];
const MAX_DERIVED_CHARS: usize = 48;
/// The highest number that is appended to a derived ID.
const MAX_SUFFIX: usize = 50;
/// The time within which an identical client is taken for the result of an earlier submission.
const RESUBMISSION_MS: u64 = 600_000;

/// The reason why a form created no client.
pub(super) enum CreationError {
    /// The form has already created this client.
    Resubmitted(ClientId),
    /// The ID cannot be used.
    UnusableId(FormErrors),
    /// Another field is invalid.
    InvalidField(InvalidClientError),
}

/// Returns the name of the checkbox that confirms the reuse of a deleted client's ID. It applies to that ID only.
fn reuse_field(id: &str) -> String {
    format!("id-{id}-reused")
}

/// Inserts the field for the client ID after the first input, with a checkbox if the ID needs confirmation.
pub(super) fn insert_inputs(request: &AuthenticatedRequest, errors: &FormErrors, inputs: &mut Vec<FormInput>) {
    let (lang, form) = (request.lang(), request.form());
    let input = optional_input(lang, FIELD, ["client-form-id", "clients-id-hint"], "");
    inputs.insert(1, FormInput { kind: InputKind::SingleLine("url"), ..input }.with_submitted(form));
    let reuse = reuse_field(field_value(request, FIELD));
    if errors.has(&reuse) || form.has(&reuse) {
        inputs.insert(2, checkbox_input(lang, &reuse, ["clients-id-reuse", ""]).with_submitted(form));
    }
}

/// Returns whether an ID can be a segment of a URL's path as it is.
pub(super) fn is_path_segment(id: &str) -> bool {
    id.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c))
}

/// Returns the seed of the ID for a name from which none can be derived. The form carries it, so that submitting twice
/// gives the same ID.
pub(super) fn read_seed(request: &AuthenticatedRequest) -> Result<String, PageError> {
    match request.form().get("id") {
        Some(seed) if !seed.is_empty() => Ok(seed.to_owned()),
        _ => Ok(ClientId::from_random(request.page.random()?).to_string()),
    }
}

/// Reduces a name to lower-case ASCII words joined by hyphens. The result may be empty.
pub(crate) fn to_slug(name: &str) -> String {
    const LETTERS: [(char, &str); 6] = [('ß', "ss"), ('æ', "ae"), ('œ', "oe"), ('ø', "o"), ('ł', "l"), ('đ', "d")];
    let text = name.nfkd().filter(|c| !is_combining_mark(*c)).collect::<String>().to_lowercase();
    let text = LETTERS.iter().fold(text, |text, (letter, ascii)| text.replace(*letter, ascii));
    let words: Vec<&str> = text.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty()).collect();
    let mut slug = words.join("-");
    slug.truncate(MAX_DERIVED_CHARS);
    slug.trim_end_matches('-').to_owned()
}

/// Derives an ID from a name. It skips the IDs of deleted clients, which other services may still trust.
fn derive_id(request: &AuthenticatedRequest, read: &dyn Read, name: &str) -> Result<Option<ClientId>, AbortError> {
    let slug = to_slug(name);
    let numbered = (2..=MAX_SUFFIX).map(|number| format!("{slug}-{number}"));
    for id in std::iter::once(slug.clone()).chain(numbered).map_while(|text| ClientId::parse(&text).ok()) {
        if !RESERVED_IDS.contains(&id.as_str()) && !client::was_deleted(read, request.realm(), &id)? {
            return Ok(Some(id));
        }
    }
    Ok(None)
}

fn is_resubmission(existing: &Client, fields: &ClientPatch, now: Timestamp) -> bool {
    let has_same_target = match (&existing.saml, &fields.saml_metadata) {
        (Some(saml), Some(metadata)) => metadata.contains(&saml.service_provider.entity_id),
        (Some(saml), None) => fields.saml_entity_id.as_ref() == Some(&saml.service_provider.entity_id),
        (None, None) => existing.redirect_uris == fields.redirect_uris.as_deref().unwrap_or_default(),
        (None, Some(_)) => false,
    };
    has_same_target
        && fields.client_name.as_ref() == Some(&existing.client_name)
        && now.0 < existing.created_ms + RESUBMISSION_MS
}

/// Creates the client of the submitted form. The same form always leads to the same ID, so it creates only one client.
pub(super) async fn create_client(
    request: &AuthenticatedRequest,
    fields: &ClientPatch,
    secret: &ClientSecret,
) -> Result<Result<(ClientId, CreatedClient), CreationError>, PageError> {
    let seed = read_seed(request)?;
    let reject =
        |key, id: &str| CreationError::UnusableId(FormErrors::single(FIELD, request.lang().with(key, "id", id)));
    let result = request.transact(|tx| {
        access::authorize(tx, request.realm(), &request.caller, Permission::ManageClients)?;
        let realm = realm::get(tx, request.realm())?.ok_or_else(|| AbortError::corrupt("realm"))?;
        let chosen = match field_value(request, FIELD) {
            "" => derive_id(request, tx, fields.client_name.as_deref().unwrap_or_default())?,
            entered => match ClientId::parse(entered) {
                Ok(id) if is_path_segment(entered) => Some(id),
                _ => return fail(reject("clients-id-invalid", entered)),
            },
        };
        if let Some(id) = &chosen {
            match access::authorize_chosen_client_id(tx, request.realm(), &request.caller, id) {
                Err(abort) if abort.denial().is_some() => return fail(reject("clients-id-uuid", id.as_str())),
                result => result?,
            }
            let reuse = reuse_field(id.as_str());
            if !request.form().has(&reuse) && client::was_deleted(tx, request.realm(), id)? {
                let warning = request.lang().with("clients-id-deleted", "id", id.as_str());
                return fail(CreationError::UnusableId(FormErrors::single(reuse, warning)));
            }
        }
        let id = chosen.unwrap_or_else(|| ClientId::from_seed(&seed));
        if find_client(request, tx, &id)?.is_some_and(|existing| is_resubmission(&existing.row, fields, tx.now())) {
            return fail(CreationError::Resubmitted(id));
        }
        let new = NewClient { id, fields: fields.clone(), dynamically_registered: false };
        Ok(client::create(tx, &realm, &new, secret, &request.caller)?.map(|result| match result {
            Ok(created) => Ok((new.id, created)),
            Err(CreateClientError::Invalid(invalid)) => Err(CreationError::InvalidField(invalid)),
            Err(CreateClientError::AlreadyExists | CreateClientError::IdTakenByUser) => {
                Err(reject("clients-id-taken", new.id.as_str()))
            }
        }))
    });
    result.await
}

/// Leads to the client that an earlier submission created.
pub(super) async fn redirect_to_existing(request: &AuthenticatedRequest, id: &ClientId) -> Result<Response, PageError> {
    let outcome = FlashMessage::success(request.lang().text("clients-created-before"));
    request.redirect_with_outcome(&href(id, ""), outcome).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slug_is_readable_ascii() {
        for (name, slug) in [(" Team  Wiki (2027) ", "team-wiki-2027"), ("Große Łódź", "grosse-lodz"), ("天文台", "")]
        {
            assert_eq!(to_slug(name), slug);
        }
        assert_eq!(to_slug(&"abc ".repeat(40)).len(), MAX_DERIVED_CHARS - 1);
    }
}
