//! `PATCH /scim/Groups/{id}`: adds and removes members. Adding an existing member changes nothing.

use std::collections::BTreeSet;

use http::StatusCode;
use raft_store_core::Tx;
use schemars::JsonSchema;
use serde::Deserialize;
use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::transaction_step::HandlerError;
use woad_identity::users::group::{self, MembershipError};
use woad_identity::users::user::Provenance;
use woad_identity::{GroupId, UserId};
use woad_scim_resources::limits::MAX_MEMBER_CHANGES;

use super::{load_group, map_domain_error, parse_group_id};
use crate::operation::{AuthenticatedCall, IamCall};
use crate::path::IdPath;
use crate::scim::PatchOp;

/// The changes to a group's members.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(rename = "GroupPatchRequest")]
pub(super) struct PatchGroupRequest {
    /// The operations. Unlike in the standard, this member's name is in lower case.
    #[serde(alias = "Operations")]
    operations: Vec<GroupOperation>,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
struct GroupOperation {
    op: PatchOp,
    /// Must be `members`.
    #[serde(default)]
    path: Option<String>,
    #[serde(default)]
    value: Option<Vec<MemberInput>>,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(rename = "SentMember")]
struct MemberInput {
    /// The user's ID.
    value: String,
}

fn user_not_found(id: &str) -> IamError {
    IamError::not_found(format!("User UUID {id} not found"))
}

impl GroupOperation {
    fn parse_members(&self) -> Result<Vec<UserId>, IamError> {
        match self.path.as_deref() {
            None | Some("") => return Err(IamError::bad_request("empty path value is not currently supported")),
            Some(path) if !path.eq_ignore_ascii_case("members") => {
                return Err(IamError::bad_request(format!("path value {path} is not currently supported")));
            }
            Some(_) => {}
        }
        let parse_id = |member: &MemberInput| UserId::parse(&member.value).map_err(|_| user_not_found(&member.value));
        self.value.iter().flatten().map(parse_id).collect()
    }
}

/// Converts the outcome of adding or removing a member.
fn map_member_result<T>(outcome: Result<T, MembershipError>, user: UserId) -> Result<(), HandlerError<IamError>> {
    outcome.map(drop).map_err(|error| match error {
        MembershipError::UserNotFound => user_not_found(&user.to_string()).into(),
        other => map_domain_error(other),
    })
}

fn add_member(
    tx: &mut Tx<'_>,
    call: &AuthenticatedCall,
    group: GroupId,
    user: UserId,
) -> Result<(), HandlerError<IamError>> {
    let provenance = Provenance::Provisioning;
    map_member_result(
        group::add_member(tx, call.realm_id(), user, group, None, provenance, &call.caller)?.into_inner(),
        user,
    )
}

fn remove_member(
    tx: &mut Tx<'_>,
    call: &AuthenticatedCall,
    group: GroupId,
    user: UserId,
) -> Result<(), HandlerError<IamError>> {
    map_member_result(group::remove_member(tx, call.realm_id(), user, group, &call.caller)?.into_inner(), user)
}

pub(super) async fn handle(call: IamCall<PatchGroupRequest, IdPath>) -> Result<(), IamError> {
    let id = parse_group_id(&call.path);
    let permission = id.as_ref().map_or(Permission::Provision, |id| Permission::ManageGroup(*id));
    let operations = call.body(permission).await?.operations;
    let members: Result<Vec<(PatchOp, Vec<UserId>)>, IamError> =
        operations.iter().map(|entry| Ok((entry.op, entry.parse_members()?))).collect();
    let result = call.transact(|tx| {
        call.authorize(tx, permission)?;
        let id = id.clone()?;
        let members = members.clone()?;
        load_group(&call, tx, permission, id)?;
        if members.iter().map(|(_, members)| members.len()).sum::<usize>() > MAX_MEMBER_CHANGES {
            let text = format!("A request can add or remove at most {MAX_MEMBER_CHANGES} members");
            return Err(IamError::Message(StatusCode::PAYLOAD_TOO_LARGE, text).into());
        }
        for (op, members) in members {
            let mut joining = Vec::new();
            let mut leaving = Vec::new();
            match op {
                PatchOp::Add => joining = members,
                PatchOp::Remove => leaving = members,
                PatchOp::Replace => {
                    let old: BTreeSet<UserId> =
                        call.authorize_read(tx, permission)?.member_ids(id)?.into_iter().collect();
                    leaving.extend(old.iter().filter(|entry| !members.contains(entry)));
                    joining.extend(members.into_iter().filter(|entry| !old.contains(entry)));
                }
            }
            leaving.into_iter().try_for_each(|user| remove_member(tx, &call, id, user))?;
            joining.into_iter().try_for_each(|user| add_member(tx, &call, id, user))?;
        }
        Ok(())
    });
    result.await.map(drop)
}
