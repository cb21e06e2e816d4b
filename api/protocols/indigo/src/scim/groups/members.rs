//! `PATCH /scim/Groups/{id}`: adds and removes members. Adding an existing member changes nothing.

use std::collections::BTreeSet;

use http::StatusCode;
use raft_store_core::Tx;
use schemars::JsonSchema;
use serde::Deserialize;
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::group::{self, MemberError};
use woad_identity::step::Stop;
use woad_identity::user::Provenance;
use woad_identity::{GroupId, UserId};
use woad_scim_resources::limits::MAX_MEMBER_CHANGES;

use super::{existing, named, refused};
use crate::operation::{Call, MemberCall};
use crate::scim::Op;

/// The changes to a group's members.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub(super) struct GroupPatchRequest {
    /// The operations. Unlike in the standard, this member's name is in lower case.
    #[serde(alias = "Operations")]
    operations: Vec<GroupOperation>,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
struct GroupOperation {
    op: Op,
    /// Must be `members`.
    #[serde(default)]
    path: Option<String>,
    #[serde(default)]
    value: Option<Vec<SentMember>>,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
struct SentMember {
    /// The user's ID.
    value: String,
}

fn no_user(id: &str) -> IamError {
    IamError::not_found(format!("User UUID {id} not found"))
}

impl GroupOperation {
    fn members(&self) -> Result<Vec<UserId>, IamError> {
        match self.path.as_deref() {
            None | Some("") => return Err(IamError::bad("empty path value is not currently supported")),
            Some(path) if !path.eq_ignore_ascii_case("members") => {
                return Err(IamError::bad(format!("path value {path} is not currently supported")));
            }
            Some(_) => {}
        }
        let id = |member: &SentMember| UserId::parse(&member.value).map_err(|_| no_user(&member.value));
        self.value.iter().flatten().map(id).collect()
    }
}

/// Converts the outcome of adding or removing a member.
fn told<T>(outcome: Result<T, MemberError>, user: UserId) -> Result<(), Stop<IamError>> {
    outcome.map(drop).map_err(|error| match error {
        MemberError::NoSuchUser => no_user(&user.to_string()).into(),
        other => refused(other),
    })
}

fn join(tx: &mut Tx<'_>, call: &MemberCall, group: GroupId, user: UserId) -> Result<(), Stop<IamError>> {
    let by = Provenance::Provisioning;
    told(group::add_member(tx, call.realm_id(), user, group, None, by, &call.caller)?.into_inner(), user)
}

fn leave(tx: &mut Tx<'_>, call: &MemberCall, group: GroupId, user: UserId) -> Result<(), Stop<IamError>> {
    told(group::remove_member(tx, call.realm_id(), user, group, &call.caller)?.into_inner(), user)
}

pub(super) async fn handle(call: Call<GroupPatchRequest>) -> Result<(), IamError> {
    let id = named(&call);
    let right = id.as_ref().map_or(Right::Provision, |id| Right::ManageGroup(*id));
    let operations = call.body(right).await?.operations;
    let members: Result<Vec<(Op, Vec<UserId>)>, IamError> =
        operations.iter().map(|one| Ok((one.op, one.members()?))).collect();
    let done = call.transact(|tx| {
        call.may(tx, right)?;
        let (id, members) = (id.clone()?, members.clone()?);
        existing(&call, tx, right, id)?;
        if members.iter().map(|(_, members)| members.len()).sum::<usize>() > MAX_MEMBER_CHANGES {
            let text = format!("One request adds or removes at most {MAX_MEMBER_CHANGES} members");
            return Err(IamError::Said(StatusCode::PAYLOAD_TOO_LARGE, text).into());
        }
        for (op, members) in members {
            let (mut joining, mut leaving) = (Vec::new(), Vec::new());
            match op {
                Op::Add => joining = members,
                Op::Remove => leaving = members,
                Op::Replace => {
                    let old: BTreeSet<UserId> = call.see(tx, right)?.member_ids(id)?.into_iter().collect();
                    leaving.extend(old.iter().filter(|one| !members.contains(one)));
                    joining.extend(members.into_iter().filter(|one| !old.contains(one)));
                }
            }
            leaving.into_iter().try_for_each(|user| leave(tx, &call, id, user))?;
            joining.into_iter().try_for_each(|user| join(tx, &call, id, user))?;
        }
        Ok(())
    });
    done.await.map(drop)
}
