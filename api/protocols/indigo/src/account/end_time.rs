//! Sets an account's end time: `PUT /iam/account/{id}/endTime`.

use schemars::JsonSchema;
use serde::Deserialize;
use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::transaction_step::TransactionStep;
use woad_identity::users::user;

use super::load_user;
use crate::labels_and_attributes::parse_account_id;
use crate::objects::TimestampInput;
use crate::operation::{EmptyResponse, IamCall};
use crate::path::IdPath;

/// An account's new end time.
#[derive(Clone, Copy, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "EndTime")]
pub(super) struct SetEndTimeRequest {
    /// If omitted, the account never expires.
    #[serde(default)]
    end_time: TimestampInput,
}

pub(super) async fn set(call: IamCall<SetEndTimeRequest, IdPath>) -> Result<EmptyResponse<200>, IamError> {
    let id = parse_account_id(&call.path.id);
    let permission = id.as_ref().map_or(Permission::Administer, |id| Permission::SetExpiry(*id));
    let end = call.body(permission).await?.end_time.0;
    let id = id?;
    let result = call.transact(|tx| {
        load_user(&call, tx, permission, id)?;
        user::set_end_time(tx, call.realm_id(), id, end, &call.caller).into_result()?;
        Ok(())
    });
    result.await.map(|_| EmptyResponse)
}
