//! Handlers for the clients of a realm.

use axum::Json;
use http::StatusCode;
use raft_store_core::{AbortError, Freshness, Read, StoredRecord, Timestamp, Tx, View};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;
use uuid::Builder;
use woad_admin_api::EmptyBody;
use woad_admin_api::client::{CreateClientRequest, SHOW};
use woad_authorization::time::format_timestamp;
use woad_connectors::{SourceRequestContext, saml_client_metadata};
use woad_http::Problem;
use woad_http::idempotency::{CreateOutcome, create_once};
use woad_identity::access::{self, ReadAccess};
use woad_identity::clients::client::registration::{
    ClientRegistration, document, find_document_error, has_administrator_decision,
};
use woad_identity::clients::client::{
    self, Client, ClientObject, ClientPatch, ClientSecret, Clients, MAX_PAGE, NewClient, to_object,
};
use woad_identity::realms::realm;
use woad_identity::transaction_step::TransactionStep;
use woad_identity::{ClientId, RealmId, RecordKey as _, UserId};

use crate::call::{AdminCall, ClusterCall, bad_request, client_not_found};
use crate::client_secrets::SecretTimesView;
use crate::identity_sources::build_request_context;
use crate::path::ClientPath;
use crate::responses::CreatedResponse;

/// Converts a client for a response, which shows groups by name.
pub(crate) fn to_client_object(
    read: &dyn Read,
    realm: &RealmId,
    id: &ClientId,
    row: &Client,
) -> Result<ClientObject, AbortError> {
    let mut object = to_object(id, row)?;
    object.access_groups = client::access_group_names(read, realm, row)?;
    if row.document.is_some() {
        let stored = StoredRecord::<Clients>::uncommitted((realm.clone(), id.clone()), row.clone());
        let current = document::recompute_scopes(read, &stored)?.unwrap_or(stored.row);
        let error = realm::get(read, realm)?.and_then(|realm| find_document_error(&realm.row, id, &current));
        object.document_error = error.as_ref().map(ToString::to_string);
    }
    Ok(object)
}

/// Describes a metadata document whose grace period is over. That is no error, because the client may just be idle.
pub(crate) fn describe_stale_document(client: &Client, now: Timestamp) -> Option<String> {
    let status = client.document.as_ref().filter(|status| !status.is_rejected && status.is_stale(now))?;
    // A restore clears the time of the last fetch.
    let fetched = format_timestamp(status.fetched_ms).as_str().map(|time| format!("last fetched at {time}"));
    let fetched = fetched.as_deref().unwrap_or("not fetched since the restore");
    Some(format!("{fetched}: the next request works only if the document's server is available"))
}

/// Checks that the access groups and roles exist, and names the missing one in the error.
pub(crate) fn validate_access_lists(
    read: &dyn Read,
    realm: &RealmId,
    id: &ClientId,
    fields: &ClientPatch,
) -> Result<Result<(), Problem>, AbortError> {
    if let Some(name) = client::find_unknown_access_role(read, realm, id, fields)? {
        let detail = format!("access_roles: the client {id} has no role {name:?}: see woadctl app-role create");
        return Ok(Err(Problem::new(StatusCode::NOT_FOUND, detail).with_kind("no-such-role")));
    }
    Ok(client::find_unknown_access_group(read, realm, fields)?.map_or(Ok(()), |name| {
        Err(Problem::new(StatusCode::NOT_FOUND, format!("access_groups: there is no group {name:?}"))
            .with_kind("no-such-group"))
    }))
}

/// Fetches the SAML metadata of a patch that has only its URL.
pub(crate) async fn fetch_saml_metadata(
    context: &SourceRequestContext<'_>,
    realm: &RealmId,
    patch: &mut ClientPatch,
) -> Result<(), Problem> {
    let fetched = saml_client_metadata::complete_patch(context, realm, patch).await?;
    fetched.map_err(|reason| bad_request(format!("saml_metadata_url: {reason}")).with_kind("invalid-client"))
}

async fn complete_patch(call: &ClusterCall, mut patch: ClientPatch) -> Result<ClientPatch, Problem> {
    if patch.saml_metadata_to_fetch().is_some() {
        fetch_saml_metadata(&build_request_context(call).await?, &call.realm_id()?, &mut patch).await?;
    }
    Ok(patch)
}

fn list_warnings(read: &dyn Read, client: &StoredRecord<Clients>) -> Result<Vec<String>, AbortError> {
    let realm = client.row.saml.as_ref().map(|_| realm::get(read, client.realm_id())).transpose()?.flatten();
    let warnings = realm.map(|realm| client::list_saml_warnings(read, &realm, client)).transpose()?;
    Ok(warnings.iter().flatten().map(ToString::to_string).collect())
}

/// A client after an update.
#[derive(Serialize, JsonSchema)]
pub(crate) struct UpdatedClient {
    #[serde(flatten)]
    client: ClientObject,
    /// The settings that the client's SAML settings override or leave without effect.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<String>,
}

/// A newly created client.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "CreatedClient")]
pub(crate) struct CreateClientResponse {
    client: ClientObject,
    #[serde(skip_serializing_if = "Option::is_none")]
    client_secret: Option<String>,
    /// Explains why the secret is omitted when the request is a replay.
    #[serde(skip_serializing_if = "Option::is_none")]
    note: Option<&'static str>,
    /// The settings that the client's SAML settings override or leave without effect.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<String>,
}

/// A client, with its owners and registration details.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ClientView {
    #[serde(flatten)]
    client: ClientObject,
    /// The user names of the client's owners.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    owners: Vec<String>,
    /// The owners whose account status prevents the client from getting the scopes that its owners chose.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    blocked_owners: Vec<String>,
    /// The name of the user who registered the client; absent if an operator created it or no user was signed in.
    #[serde(skip_serializing_if = "Option::is_none")]
    registered_by: Option<String>,
    /// The time at which the client is deleted unless it is used before then, in milliseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    unused_until_ms: Option<u64>,
    /// Says when the client's metadata document was last fetched, if it is too old to be used in an outage.
    #[serde(skip_serializing_if = "Option::is_none")]
    document_note: Option<String>,
    /// The hash of the client's logo, if it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    logo_hash: Option<String>,
    /// The problems of a SAML client.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<String>,
    #[serde(flatten)]
    secrets: SecretTimesView,
}

impl ClientView {
    fn load(
        view: &View<'_>,
        access: ReadAccess<'_, View<'_>>,
        client: &StoredRecord<Clients>,
    ) -> Result<Self, AbortError> {
        // A deleted user has no name, so the ID is shown instead.
        let get_user_name = |id: UserId| {
            Ok::<_, AbortError>(access.user(id)?.map_or_else(|| id.to_string(), |user| user.row.user_name))
        };
        let id = client.client_id();
        let registration = access.registration(id)?;
        let user_id = registration.as_ref().map(ClientRegistration::registrant).transpose()?.flatten();
        let expires_at_ms = registration.map_or(0, |registration| registration.expires_at_ms);
        let can_expire = expires_at_ms != 0 && !has_administrator_decision(view, client.realm_id(), id)?;
        Ok(Self {
            client: to_client_object(view, client.realm_id(), id, &client.row)?,
            owners: access.owners(id)?.into_iter().map(get_user_name).collect::<Result<_, _>>()?,
            blocked_owners: access.blocked_owners(client)?.into_iter().map(get_user_name).collect::<Result<_, _>>()?,
            document_note: describe_stale_document(&client.row, view.now()),
            logo_hash: client.row.logo_hash.clone(),
            warnings: list_warnings(view, client)?,
            secrets: SecretTimesView::new(&client.row, view.now()),
            registered_by: user_id.map(get_user_name).transpose()?,
            unused_until_ms: can_expire.then_some(expires_at_ms),
        })
    }
}

/// Returns the fields of a new client: the template's fields, overridden by those in the request.
fn merge_template(body: &CreateClientRequest<ClientPatch>) -> Result<ClientPatch, Problem> {
    let Some(template) = body.template else { return Ok(body.client.0.clone()) };
    let mut fields = template.default_fields();
    if let Ok(Value::Object(specified)) = serde_json::to_value(&body.client.0) {
        fields.extend(specified.into_iter().filter(|(_, value)| !value.is_null()));
    }
    serde_json::from_value(Value::Object(fields)).map_err(|error| bad_request(error.to_string()))
}

/// Validates the redirect URIs and names the invalid one in the error. Domain errors never repeat a value, because they
/// also appear in the responses of other protocols.
pub(crate) fn validate_redirect_uris(fields: &ClientPatch) -> Result<(), Problem> {
    let redirects =
        [("redirect_uris", &fields.redirect_uris), ("post_logout_redirect_uris", &fields.post_logout_redirect_uris)];
    for (field, uris) in redirects {
        if let Some(invalid_uri) = uris.iter().flatten().find(|uri| !client::is_redirect_uri(uri)) {
            let requirement = "a redirect URI must begin with https://, http://localhost, http://127.0.0.1 or \
                the application's own scheme, and must not have a #fragment";
            return Err(
                bad_request(format!("{field}: {invalid_uri:?} is invalid: {requirement}")).with_kind("invalid-client")
            );
        }
    }
    Ok(())
}

fn choose_client_id(call: &AdminCall<CreateClientRequest<ClientPatch>>) -> Result<ClientId, Problem> {
    let generate_id = || Ok::<_, Problem>(Builder::from_random_bytes(call.random_bytes()?).into_uuid().to_string());
    let id = call.body.client_id.clone().map_or_else(generate_id, Ok)?;
    ClientId::parse(&id).map_err(|_| bad_request("client_id must be visible ASCII, at most 256 characters"))
}

/// Handles `POST /v1/realms/{realm}/clients`.
pub(crate) async fn create(
    call: AdminCall<CreateClientRequest<ClientPatch>>,
) -> Result<CreatedResponse<CreateClientResponse>, Problem> {
    let realm = call.realm_id()?;
    let id = choose_client_id(&call)?;
    let specified = complete_patch(&call, call.body.client.0.clone()).await?;
    let fields = ClientPatch { saml_metadata: specified.saml_metadata.clone(), ..merge_template(&call.body)? };
    let new = NewClient { id: id.clone(), fields, dynamically_registered: false };
    validate_redirect_uris(&new.fields)?;
    let key = call.idempotency_key(realm.as_str())?;
    let secret = ClientSecret::from_random(&call.random_bytes()?);
    let result = call.transact(|tx| {
        let create_client = |tx: &mut Tx<'_>| {
            let realm = call.load_realm(tx)?;
            if call.body.client_id.is_some() {
                access::authorize_chosen_client_id(tx, &realm.key, &call.caller, &id)?;
            }
            validate_access_lists(tx, &realm.key, &id, &new.fields)??;
            Ok(client::create(tx, &realm, &new, &secret, &call.caller).into_result()?)
        };
        create_once(tx, key.as_ref(), |_| id.to_string(), create_client)
    });
    let result = result.await?;
    let (id, secret, note) = match result.value {
        CreateOutcome::Created(created) => (id, created.uses_secret.then(|| secret.reveal().to_owned()), None),
        CreateOutcome::Replayed(id) => {
            let note = "created by an earlier request, which showed its secret: rotate the secret if it was lost";
            (ClientId::parse(&id).map_err(|_| client_not_found())?, None, Some(note))
        }
    };
    let loaded = call.read_at(Freshness::AtLeast(result.revision), |view| {
        let stored = call.authorize_read(view, &realm)?.client(&id)?.ok_or_else(client_not_found)?;
        let warnings = [specified.list_saml_overrides(None, view.level()), list_warnings(view, &stored)?].concat();
        Ok((to_client_object(view, &realm, &id, &stored.row)?, warnings))
    });
    let (client, warnings) = loaded.await?;
    let location = Some(SHOW.build_path(&[realm.as_str(), id.as_str()]));
    Ok(CreatedResponse {
        location,
        replayed: note.is_some(),
        body: CreateClientResponse { client, client_secret: secret, note, warnings },
    })
}

/// Parses the client ID in the path.
fn parse_client_id(path: &ClientPath) -> Result<ClientId, Problem> {
    ClientId::parse(&path.client).map_err(|_| client_not_found())
}

/// One page of clients.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ClientPage {
    clients: Vec<ClientObject>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// Handles `GET /v1/realms/{realm}/clients`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ClientPage>, Problem> {
    let count = call.page_size(MAX_PAGE)?;
    let after =
        call.query_param("after").map(ClientId::parse).transpose().map_err(|error| bad_request(error.to_string()))?;
    let page = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let records = call.authorize_read(view, &realm)?.clients(after.as_ref(), count)?;
        let next = records.last().filter(|_| records.len() == count).map(|last| last.client_id().to_string());
        let clients = records.iter().map(|client| to_client_object(view, &realm, client.client_id(), &client.row));
        Ok(ClientPage { clients: clients.collect::<Result<_, _>>()?, next })
    });
    page.await.map(Json)
}

/// Handles `GET /v1/realms/{realm}/clients/{client}`.
pub(crate) async fn show(call: AdminCall<EmptyBody, ClientPath>) -> Result<Json<ClientView>, Problem> {
    let id = parse_client_id(&call.path)?;
    let view = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let access = call.authorize_read(view, &realm)?;
        Ok(ClientView::load(view, access, &access.client(&id)?.ok_or_else(client_not_found)?)?)
    });
    view.await.map(Json)
}

/// Handles `PATCH /v1/realms/{realm}/clients/{client}`.
pub(crate) async fn update(call: AdminCall<ClientPatch, ClientPath>) -> Result<Json<UpdatedClient>, Problem> {
    let id = parse_client_id(&call.path)?;
    validate_redirect_uris(&call.body)?;
    let patch = ClientPatch { locks_named_fields: true, ..complete_patch(&call, call.body.clone()).await? };
    let updated = call.transact(|tx| {
        let realm = call.load_realm(tx)?;
        validate_access_lists(tx, &realm.key, &id, &call.body)??;
        let old = call.authorize_read(tx, &realm.key)?.client(&id)?;
        let row = client::update(tx, &realm, &id, &patch, &call.caller).into_result()?;
        let client = to_client_object(tx, &realm.key, &id, &row)?;
        let mut warnings = patch.list_saml_overrides(old.as_ref().map(|old| &old.row), tx.level());
        warnings.extend(list_warnings(tx, &StoredRecord::uncommitted((realm.key, id.clone()), row))?);
        Ok(UpdatedClient { client, warnings })
    });
    Ok(Json(updated.await?.value))
}

/// Handles `POST /v1/realms/{realm}/clients/{client}/enable`.
pub(crate) async fn enable(call: AdminCall<EmptyBody, ClientPath>) -> Result<Json<ClientObject>, Problem> {
    set_active(&call, &call.path, true).await
}

/// Handles `POST /v1/realms/{realm}/clients/{client}/disable`.
pub(crate) async fn disable(call: AdminCall<EmptyBody, ClientPath>) -> Result<Json<ClientObject>, Problem> {
    set_active(&call, &call.path, false).await
}

async fn set_active(call: &ClusterCall, path: &ClientPath, active: bool) -> Result<Json<ClientObject>, Problem> {
    let id = parse_client_id(path)?;
    let updated = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        let row = client::set_active(tx, &realm, &id, active, &call.caller).into_result()?;
        Ok(to_client_object(tx, &realm, &id, &row)?)
    });
    Ok(Json(updated.await?.value))
}

/// Handles `DELETE /v1/realms/{realm}/clients/{client}`.
pub(crate) async fn delete(call: AdminCall<EmptyBody, ClientPath>) -> Result<(), Problem> {
    let realm = call.realm_id()?;
    let id = parse_client_id(&call.path)?;
    call.transact(|tx| Ok(client::delete(tx, &realm, &id, &call.caller).into_result()?)).await?;
    Ok(())
}
