//! Handlers that list the members of a VO and explain a user's VOMS attributes.

use axum::Json;
use raft_store_core::Abort;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::voms::MoveIssuer;
use woad_http::Problem;
use woad_identity::UserId;
use woad_identity::step::{NoStep, Step};
use woad_identity::user::{self, CertificateIdentity, DistinguishedName};
use woad_identity::voms::{self, Asked, Fqan, GroupExplained, Kind};

use super::{found, vo_name};
use crate::call::{Call, ClusterCall, bad, not_found};
use crate::users::UserRef;

/// Maximum number of members per page. Each member is examined individually.
const MAX_PAGE: usize = 1_000;
/// Maximum number of users to scan for one page of an issuer move.
const MAX_MOVED: usize = 500;

fn after(call: &ClusterCall) -> Result<Option<UserId>, Problem> {
    call.text("after").map(UserId::parse).transpose().map_err(|_| bad("after: not a user id"))
}

/// A member of a VO.
#[derive(Serialize, JsonSchema)]
struct VoMember {
    user: String,
    user_name: String,
    /// The subjects of the member's certificates, in grid-mapfile format.
    subjects: Vec<String>,
}

/// One page of VO members.
#[derive(Serialize, JsonSchema)]
pub(crate) struct VoMemberPage {
    members: Vec<VoMember>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

pub(crate) async fn members(call: Call) -> Result<Json<VoMemberPage>, Problem> {
    let (name, after, count) = (vo_name(&call)?, after(&call)?, call.page_size(MAX_PAGE)?);
    let fqan = call.text("fqan").map(Fqan::parse).transpose();
    let fqan = fqan.map_err(|fault| bad(format!("fqan: {fault}")).of_kind("invalid-fqan"))?;
    let page = call.read(|view| {
        let realm = call.realm(view)?.key;
        let vo = found(view, &realm, &name)?;
        let page = call.see(view, &realm)?.vo_members(&vo, fqan.as_ref(), after, count)?;
        Ok(page.map_err(|_| not_found("group or role in this VO", "no-such-group"))?)
    });
    let page = page.await?;
    let view =
        |one: voms::Member| VoMember { user: one.user.to_string(), user_name: one.user_name, subjects: one.subjects };
    let members = page.members.into_iter().map(view).collect();
    Ok(Json(VoMemberPage { members, next: page.next.map(|next| next.to_string()) }))
}

/// The representation of a group in attribute certificates and tokens.
#[derive(Serialize, JsonSchema)]
struct FqanView {
    group: String,
    /// Absent if the group has no FQAN.
    #[serde(skip_serializing_if = "Option::is_none")]
    fqan: Option<String>,
    /// The condition under which an attribute certificate includes the FQAN, or the reason why the group has none.
    told: String,
    /// The scope that requests the group in a WLCG token.
    scope: String,
}

/// A user's attributes in the attribute certificates of one VO.
#[derive(Serialize, JsonSchema)]
struct OfVo {
    vo: String,
    /// `issued` or `refused`.
    verdict: &'static str,
    /// The reason why no attribute certificate would be issued.
    #[serde(skip_serializing_if = "Option::is_none")]
    why: Option<String>,
    /// The FQANs of an attribute certificate for a default request, in the certificate's order.
    fqans: Vec<String>,
    /// The user's groups in the VO.
    groups: Vec<FqanView>,
}

/// A user's VOMS attributes in all VOs of the realm.
#[derive(Serialize, JsonSchema)]
pub(crate) struct VomsExplained {
    user: String,
    user_name: String,
    /// The subjects of the user's certificates.
    subjects: Vec<String>,
    vos: Vec<OfVo>,
}

fn fqan_view(explained: GroupExplained) -> FqanView {
    let (fqan, told) = match explained.fqan {
        Ok((fqan, Kind::Compulsory)) => (Some(fqan), "always".to_owned()),
        Ok((fqan, Kind::Optional)) => (Some(fqan), "on request, as an optional group".to_owned()),
        Ok((fqan, Kind::Role)) => (Some(fqan), "on request, as a role".to_owned()),
        Err(why) => (None, format!("never: {why}")),
    };
    FqanView { group: explained.group, fqan: fqan.map(|fqan| fqan.to_string()), told, scope: explained.scope }
}

pub(crate) async fn explain(call: Call) -> Result<Json<VomsExplained>, Problem> {
    let named = UserRef::parse(call.parameter(1))?;
    let explained = call.read(|view| {
        let realm = call.realm(view)?.key;
        let seen = call.see(view, &realm)?;
        let person = named.find(seen)?;
        let certificate = person.row.certificates.iter().find(|one| one.primary).or(person.row.certificates.first());
        let identity = certificate.and_then(|one| CertificateIdentity::from_names(&one.subject, &one.issuer).ok());
        let of_vo = |vo: raft_store_core::Stored<voms::Vos>| {
            let told = identity.as_ref().map(|one| voms::attributes(view, &vo, one, &Asked::default())).transpose()?;
            let (verdict, why, fqans) = match told {
                None => ("refused", Some("no certificate is linked to the account".to_owned()), Vec::new()),
                Some(Err(refused)) => ("refused", Some(refused.to_string()), Vec::new()),
                Some(Ok(told)) => ("issued", None, told.fqans),
            };
            let groups = seen.fqans_of(&vo, person.key.1)?.into_iter().map(fqan_view).collect();
            Ok::<_, Abort>(OfVo { vo: vo.key.1.to_string(), verdict, why, fqans, groups })
        };
        let vos = voms::list(view)?.into_iter().filter(|vo| vo.key.0 == realm).map(of_vo).collect::<Result<_, _>>()?;
        Ok(VomsExplained {
            user: person.key.1.to_string(),
            user_name: person.row.user_name.clone(),
            subjects: person.row.certificates.iter().map(|one| one.subject.clone()).collect(),
            vos,
        })
    });
    explained.await.map(Json)
}

/// A user whose linked certificates were not moved.
#[derive(Serialize, JsonSchema)]
struct KeptLink {
    user: String,
    user_name: String,
    why: String,
}

/// The result of moving linked certificates to a new issuer, for one page of users.
#[derive(Serialize, JsonSchema)]
pub(crate) struct LinkPage {
    /// The number of certificates that were moved to the new issuer.
    moved: usize,
    /// The users whose certificates could not be moved, with the reasons.
    kept: Vec<KeptLink>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

pub(crate) async fn move_issuer(call: Call<MoveIssuer>) -> Result<Json<LinkPage>, Problem> {
    let (after, count) = (after(&call)?, call.page_size(MAX_MOVED)?);
    let name = |field: &str, text: &str| {
        DistinguishedName::read(text).map_err(|fault| bad(format!("{field}: {fault}")).of_kind("invalid-name"))
    };
    let (from, to) = (name("from", &call.body.from)?, name("to", &call.body.to)?);
    let people = call.read(|view| {
        let realm = call.realm(view)?.key;
        let people = call.see(view, &realm)?.users(after, count)?;
        let next = people.last().filter(|_| people.len() == count).map(|last| last.key.1.to_string());
        let counted = people.into_iter().map(|one| (user::certificates_by(&from, &one.row), one));
        Ok((counted.filter(|(certificates, _)| *certificates > 0).collect::<Vec<_>>(), next))
    });
    let (people, next) = people.await?;
    let mut out = LinkPage { moved: 0, kept: Vec::new(), next };
    for (certificates, person) in people {
        let (realm, id) = &person.key;
        let done = call.transact(|tx| match user::move_issuer(tx, realm, *id, &from, &to, &call.caller).step() {
            Ok(_) => Ok(None),
            Err(NoStep::Refused(why)) => Ok(Some(why.to_string())),
            Err(NoStep::Abort(abort)) => Err(abort.into()),
        });
        match done.await?.answer {
            None => out.moved += certificates,
            Some(why) => out.kept.push(KeptLink { user: id.to_string(), user_name: person.row.user_name, why }),
        }
    }
    Ok(Json(out))
}
