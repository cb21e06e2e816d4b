//! Handlers that list the members of a VO and explain a user's VOMS attributes.

use axum::Json;
use raft_store_core::AbortError;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_http::Problem;
use woad_identity::RecordKey as _;
use woad_identity::UserId;
use woad_identity::protocols::voms::{self, Fqan, FqanKind, FqanRequest, GroupExplanation};
use woad_identity::users::user::CertificateIdentity;

use super::{load_vo, resolve_vo_name};
use crate::call::{AdminCall, ClusterCall, bad_request, not_found};
use crate::path::{UserPath, VoPath};
use crate::users::UserRef;

/// Maximum number of members per page. Each member is examined individually.
const MAX_PAGE: usize = 1_000;

pub(super) fn parse_cursor(call: &ClusterCall) -> Result<Option<UserId>, Problem> {
    call.query_param("after").map(UserId::parse).transpose().map_err(|_| bad_request("after must be a user ID"))
}

/// A member of a VO.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "VoMember")]
struct VoMemberView {
    user: String,
    user_name: String,
    /// The subjects of the member's certificates, in grid-mapfile format.
    subjects: Vec<String>,
}

/// One page of VO members.
#[derive(Serialize, JsonSchema)]
pub(crate) struct VoMemberPage {
    members: Vec<VoMemberView>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// Handles `GET /v1/realms/{realm}/vos/{vo}/members`.
pub(crate) async fn list_members(call: AdminCall<EmptyBody, VoPath>) -> Result<Json<VoMemberPage>, Problem> {
    let name = resolve_vo_name(&call, &call.path).await?;
    let after = parse_cursor(&call)?;
    let count = call.page_size(MAX_PAGE)?;
    let fqan = call.query_param("fqan").map(Fqan::parse).transpose();
    let fqan = fqan.map_err(|error| bad_request(format!("fqan: {error}")).with_kind("invalid-fqan"))?;
    let page = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let vo = load_vo(view, &realm, &name)?;
        let page = call.authorize_read(view, &realm)?.vo_members(&vo, fqan.as_ref(), after, count)?;
        Ok(page.map_err(|_| not_found("group or role in this VO", "no-such-group"))?)
    });
    let page = page.await?;
    let to_view = |entry: voms::VoMemberEntry| VoMemberView {
        user: entry.user.to_string(),
        user_name: entry.user_name,
        subjects: entry.subjects,
    };
    let members = page.members.into_iter().map(to_view).collect();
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
    #[serde(rename = "told")]
    explanation: String,
    /// The scope that requests the group in a WLCG token.
    scope: String,
}

/// A user's attributes in the attribute certificates of one VO.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "OfVo")]
struct VoAttributesView {
    vo: String,
    /// `issued` or `refused`.
    verdict: &'static str,
    /// The reason why no attribute certificate would be issued.
    #[serde(rename = "why", skip_serializing_if = "Option::is_none")]
    reason: Option<String>,
    /// The FQANs of an attribute certificate for a default request, in the certificate's order.
    fqans: Vec<String>,
    /// The user's groups in the VO.
    groups: Vec<FqanView>,
}

/// A user's VOMS attributes in all VOs of the realm.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "VomsExplained")]
pub(crate) struct ExplainVomsAttributesResponse {
    user: String,
    user_name: String,
    /// The subjects of the user's certificates.
    subjects: Vec<String>,
    vos: Vec<VoAttributesView>,
}

fn to_fqan_view(explained: GroupExplanation) -> FqanView {
    let (fqan, attributes) = match explained.fqan {
        Ok((fqan, FqanKind::Compulsory)) => (Some(fqan), "always".to_owned()),
        Ok((fqan, FqanKind::Optional)) => (Some(fqan), "on request, as an optional group".to_owned()),
        Ok((fqan, FqanKind::Role)) => (Some(fqan), "on request, as a role".to_owned()),
        Err(reason) => (None, format!("never: {reason}")),
    };
    FqanView {
        group: explained.group,
        fqan: fqan.map(|fqan| fqan.to_string()),
        explanation: attributes,
        scope: explained.scope,
    }
}

/// Handles `GET /v1/realms/{realm}/users/{user}/voms`.
pub(crate) async fn explain(
    call: AdminCall<EmptyBody, UserPath>,
) -> Result<Json<ExplainVomsAttributesResponse>, Problem> {
    let user_ref = UserRef::parse(&call.path.user)?;
    let explained = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let access = call.authorize_read(view, &realm)?;
        let user = user_ref.load(access)?;
        let certificate =
            user.row.certificates.iter().find(|certificate| certificate.primary).or(user.row.certificates.first());
        let identity = certificate
            .and_then(|certificate| CertificateIdentity::from_names(&certificate.subject, &certificate.issuer).ok());
        let explain_vo = |vo: raft_store_core::StoredRecord<voms::Vos>| {
            let attributes = identity
                .as_ref()
                .map(|identity| voms::resolve_attributes(view, &vo, identity, &FqanRequest::default()))
                .transpose()?;
            let (verdict, reason, fqans) = match attributes {
                None => ("refused", Some("no certificate is linked to the account".to_owned()), Vec::new()),
                Some(Err(error)) => ("refused", Some(error.to_string()), Vec::new()),
                Some(Ok(attributes)) => ("issued", None, attributes.fqans),
            };
            let groups = access.user_fqans(&vo, user.id())?.into_iter().map(to_fqan_view).collect();
            Ok::<_, AbortError>(VoAttributesView { vo: vo.key.1.to_string(), verdict, reason, fqans, groups })
        };
        let vos =
            voms::list(view)?.into_iter().filter(|vo| vo.key.0 == realm).map(explain_vo).collect::<Result<_, _>>()?;
        Ok(ExplainVomsAttributesResponse {
            user: user.id().to_string(),
            user_name: user.row.user_name.clone(),
            subjects: user.row.certificates.iter().map(|certificate| certificate.subject.clone()).collect(),
            vos,
        })
    });
    explained.await.map(Json)
}
