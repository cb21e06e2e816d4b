//! `/iam/aup/signature`: users' AUP signatures.

use axum::Json;
use raft_store_core::Read;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_http::IamError;
use woad_identity::UserId;
use woad_identity::access::Permission;
use woad_identity::lifecycle::aup;
use woad_identity::transaction_step::HandlerError;

use super::view::AupView;
use super::{account_not_found, aup_not_defined, map_signature_error};
use crate::objects::{ObjectRenderer, TimestampInput, format_timestamp};
use crate::operation::{AuthenticatedCall, CreatedResponse, EmptyResponse, IamCall};
use crate::path::IdPath;

/// The user who signed.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "Account")]
struct SignerView {
    uuid: String,
    username: String,
    name: String,
}

/// A user's AUP signature.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "Signature")]
pub(super) struct SignatureView {
    aup: AupView,
    account: SignerView,
    #[serde(rename = "signatureTime")]
    signature_time: String,
}

/// The time at which a user signed the AUP.
#[derive(Clone, Copy, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(rename = "SignedAt")]
pub(super) struct RecordSignatureRequest {
    /// Defaults to the current time.
    signature_time: TimestampInput,
}

/// Parses the user ID in the path.
fn parse_account_id(path: &IdPath) -> Result<UserId, IamError> {
    let id = path.id.as_str();
    UserId::parse(id).map_err(|_| account_not_found(id))
}

fn load_signature(
    call: &AuthenticatedCall,
    read: &dyn Read,
    permission: Permission,
    id: UserId,
) -> Result<SignatureView, HandlerError<IamError>> {
    let realm = call.load_realm(read)?;
    let access = call.authorize_read(read, permission)?;
    let user = access.user(id)?.ok_or_else(|| account_not_found(&id.to_string()))?;
    let aup = AupView::new(&realm.row, aup::get(read, &realm.key)?.ok_or_else(aup_not_defined)?);
    let username = user.row.user_name.clone();
    let signed_ms = aup::signed_ms(&user.row);
    let signed_ms =
        signed_ms.ok_or_else(|| IamError::not_found(format!("AUP signature not found for user '{username}'")))?;
    let name = ObjectRenderer::new(access, &realm.row).user_reference(&user).display;
    let account = SignerView { uuid: id.to_string(), username, name };
    Ok(SignatureView { aup, account, signature_time: format_timestamp(signed_ms) })
}

pub(super) async fn show_own(call: IamCall) -> Result<Json<SignatureView>, IamError> {
    let id = call.require_user()?;
    call.read(|view| load_signature(&call, view, Permission::ReadUser(id), id)).await.map(Json)
}

pub(super) async fn show(call: IamCall<(), IdPath>) -> Result<Json<SignatureView>, IamError> {
    let id = parse_account_id(&call.path)?;
    let permission =
        if call.caller.user_id() == Some(id) { Permission::ReadUser(id) } else { Permission::ReadAccount(id) };
    call.read(|view| load_signature(&call, view, permission, id)).await.map(Json)
}

pub(super) async fn sign(call: IamCall) -> Result<EmptyResponse<201>, IamError> {
    let id = call.require_user()?;
    let result = call.transact(|tx| {
        Ok(aup::sign(tx, call.realm_id(), id, None, &call.caller)?
            .into_inner()
            .map_err(|error| map_signature_error(error, id))?)
    });
    result.await.map(|_| EmptyResponse)
}

pub(super) async fn sign_on_behalf(
    call: IamCall<RecordSignatureRequest, IdPath>,
) -> Result<CreatedResponse<SignatureView>, IamError> {
    let signature_request =
        if call.has_body() { call.body(Permission::Administer).await? } else { RecordSignatureRequest::default() };
    let id = parse_account_id(&call.path);
    let result = call.transact(|tx| {
        call.authorize(tx, Permission::Administer)?;
        let id = id.clone()?;
        let signature_time = signature_request.signature_time.0;
        match load_signature(&call, tx, Permission::Administer, id) {
            // Nothing to change: INDIGO IAM's importer sends the same signature every night.
            Ok(existing) if signature_time.is_some_and(|time| format_timestamp(time) == existing.signature_time) => {
                return Ok(existing);
            }
            Err(abort @ HandlerError::Abort(_)) => return Err(abort),
            Ok(_) | Err(HandlerError::Response(_)) => {}
        }
        aup::sign_on_behalf(tx, call.realm_id(), id, signature_time, &call.caller)?
            .into_inner()
            .map_err(|error| map_signature_error(error, id))?;
        load_signature(&call, tx, Permission::Administer, id)
    });
    Ok(CreatedResponse(result.await?.value))
}

pub(super) async fn request_signature(call: IamCall<(), IdPath>) -> Result<EmptyResponse<204>, IamError> {
    let id = parse_account_id(&call.path);
    let random = call.services.random()?;
    let result = call.transact(|tx| {
        call.authorize(tx, Permission::Administer)?;
        let realm = call.load_realm(tx)?;
        let id = id.clone()?;
        let requested = woad_enrolment::aup::request_signature(tx, &realm, id, random, &call.caller)?;
        requested.into_inner().map_err(|error| map_signature_error(error, id))?;
        Ok(())
    });
    result.await.map(|_| EmptyResponse)
}
