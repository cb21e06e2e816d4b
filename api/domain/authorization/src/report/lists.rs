//! Reports that list the entries of a role, an access review, a subscription or an organisation.

use std::collections::BTreeSet;

use raft_store_core::{Read as _, View};
use woad_identity::access::{self, Right};
use woad_identity::app_role::{Assignments, Catalogues};
use woad_identity::receiver::{Receivers, SentPeople};
use woad_identity::review::ReviewItems;
use woad_identity::role::Holder;
use woad_identity::{Caller, ManagerId, RealmId, UserId, domain, idm, organisation};

use super::parameters::Parameters;
use super::table::{Columns, Step, about, among, each_record};
use crate::refused::{Done, Refused};
use crate::time::moment;
use crate::{find, review, role};
use woad_identity::receiver::ledger;

/// Starts the report of role assignments, including those that start later.
pub(super) fn assignments(view: &View<'_>, realm: &RealmId, asked: &Parameters) -> Done<(Columns, Step)> {
    let only = asked.get("role").map(role::named).transpose()?;
    let application =
        asked.get("application").map(|id| find::client(view, realm, id)).transpose()?.map(|client| client.key.1);
    let step = each_record::<Assignments>(realm.clone(), move |view, realm, given| {
        let (_, holder, role) = given.key;
        let is_asked = only.as_ref().is_none_or(|only| *only == role)
            && application.as_ref().is_none_or(|id| id.as_str() == role.application());
        if !is_asked || Catalogues::new(view, &realm.key).live(&role, given.row.born)?.is_none() {
            return Ok(Vec::new());
        }
        let row = |name: String| {
            let whose = [role.to_string().into(), find::kind_of(holder).into(), holder.to_string().into(), name.into()];
            whose.into_iter().chain([given.row.starts_ms, given.row.ends_ms].map(moment)).collect()
        };
        Ok(find::name_of(view, &realm.key, holder)?.map(row).into_iter().collect())
    });
    Ok((&["role", "holder", "id", "name", "starts", "ends"], step))
}

/// Starts the report of an access review's items and their answers.
pub(super) fn review(view: &View<'_>, realm: &RealmId, asked: &Parameters, caller: &Caller) -> Done<(Columns, Step)> {
    let number = asked.number("review")?.ok_or_else(|| Refused::field("review", "is required for this report"))?;
    let campaign = review::readable(view, realm, number, caller)?;
    let mut items = each_record::<ReviewItems>(campaign.key, |view, realm, item| {
        let (_, _, holder, role) = item.key;
        let by =
            find::id(&item.row.by).map(|id| find::name_of(view, &realm.key, Holder::Person(UserId(id)))).transpose()?;
        let whose = [
            role.into(),
            find::kind_of(holder).into(),
            holder.to_string().into(),
            find::name_of(view, &realm.key, holder)?.into(),
        ];
        Ok(vec![
            whose.into_iter().chain([item.row.answer.into(), by.flatten().into(), moment(item.row.at_ms)]).collect(),
        ])
    });
    let missing = (campaign.row.opened_ms == 0).then_some("the access review's list is not complete");
    let step: Step = Box::new(move |view, realm, table| {
        table.missing = missing;
        items(view, realm, table)
    });
    Ok((&["role", "holder", "id", "name", "answer", "answered_by", "answered"], step))
}

/// Starts the report of the users that a SCIM target has rejected.
pub(super) fn refused_people(view: &View<'_>, realm: &RealmId, asked: &Parameters) -> Done<(Columns, Step)> {
    let id = asked.required("receiver")?;
    let receiver =
        view.get::<Receivers>(&(realm.clone(), id.to_owned()))?.ok_or_else(|| Refused::NoReceiver(find::quoted(id)))?;
    let step = each_record::<SentPeople>((realm.clone(), ledger(&receiver)), |view, realm, sent| {
        if sent.row.refusal.is_empty() {
            return Ok(Vec::new());
        }
        let name = find::name_of(view, &realm.key, Holder::Person(sent.key.2))?;
        Ok(vec![vec![sent.key.2.to_string().into(), name.into(), sent.row.refusal.into()]])
    });
    Ok((&["user_id", "user_name", "answer"], step))
}

/// Starts the report of the users who can sign in only through an organisation's identity source.
pub(super) fn stranded(view: &View<'_>, realm: &RealmId, asked: &Parameters) -> Done<(Columns, Step)> {
    let group = find::group(view, realm, asked.required("group")?)?;
    let manager =
        ManagerId::parse(&organisation::get(view, realm, group)?.ok_or(Refused::NoOrganisation)?.row.manager).ok();
    let step = among(
        move |view, realm, after, limit| {
            manager.as_ref().map_or(Ok(Vec::new()), |id| domain::user::of_manager(view, realm, id, after, limit))
        },
        |view, realm, person| {
            let id = person.key.1;
            let has_password =
                domain::user::has_password(view, &realm.key, id)? && idm::checker_of(view, &person)?.is_none();
            let has_passkey =
                !access::see(view, &realm.key, &Caller::system(), Right::ReadRealm)?.factors(id)?.passkeys.is_empty();
            let providers: BTreeSet<&str> = person.row.linked.iter().map(|account| account.issuer.as_str()).collect();
            let has_other_way =
                has_password || has_passkey || !person.row.certificates.is_empty() || providers.len() > 1;
            Ok((!has_other_way).then(|| about(&person)).into_iter().collect())
        },
    );
    Ok((&["user_id", "user_name"], step))
}
