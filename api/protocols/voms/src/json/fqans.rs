//! `GET /voms/{vo}/fqans`: the groups and roles of a certificate's holder.

use axum::Json;
use http::StatusCode;
use serde::Serialize;
use woad_http::{Form, Problem, Services};
use woad_identity::protocols::voms::{self, FqanKind, FqanRequest, GroupExplanation, VomsDenial};
use woad_identity::users::user::DistinguishedName;

use super::call::{VoCall, not_found};
use super::error::JsonApiError;

/// A group or role that a user has.
#[derive(Serialize)]
struct FqanView {
    /// The FQAN, spelled as in the VO's certificates.
    fqan: String,
    /// `group` is included in every certificate; `optional_group` and `role` only on request.
    kind: &'static str,
    /// The group's full name.
    group: String,
    /// The scope by which a WLCG token names the group.
    scope: String,
}

/// The groups and roles that a user has in a VO.
#[derive(Serialize)]
pub(super) struct ListFqansResponse {
    /// The user's ID, which is `sub` in tokens.
    user: String,
    /// The FQANs, sorted by the group's full name.
    fqans: Vec<FqanView>,
}

fn parse_dn_parameter(query: &Form, field: &str) -> Result<Option<DistinguishedName>, Problem> {
    let invalid = |error| {
        let detail = format!("{field}: {error}; write it as CN=Mira,O=Lab,C=IT or /C=IT/O=Lab/CN=Mira");
        Problem::new(StatusCode::BAD_REQUEST, detail).with_kind("invalid-name")
    };
    query.get(field).map(|text| DistinguishedName::parse_lenient(text).map_err(invalid)).transpose()
}

fn to_view(explanation: GroupExplanation, is_short_form: bool) -> Option<FqanView> {
    let (fqan, kind) = explanation.fqan.ok()?;
    let kind = match kind {
        FqanKind::Compulsory => "group",
        FqanKind::Optional => "optional_group",
        FqanKind::Role => "role",
    };
    Some(FqanView { fqan: fqan.format(is_short_form), kind, group: explanation.group, scope: explanation.scope })
}

/// Returns the FQANs of the user whose certificate has the given `subject` and, optionally, `issuer`.
pub(super) async fn list_fqans(services: Services, call: VoCall) -> Result<Json<ListFqansResponse>, JsonApiError> {
    let query = call.query(&["subject", "issuer"])?;
    let subject = parse_dn_parameter(query, "subject")?
        .ok_or_else(|| JsonApiError::bad_request("subject: this parameter is required"))?;
    let issuer = parse_dn_parameter(query, "issuer")?.map(|issuer| issuer.normalised());
    let holder = call.read(&services, |view, read_access, vo| {
        let mut certificates = read_access.certificates_by_subject(&subject)?;
        certificates
            .retain(|(_, candidate)| issuer.as_ref().is_none_or(|issuer| candidate.issuer.normalised() == *issuer));
        let Some((user, certificate)) = certificates.first() else {
            return Ok(Err(not_found("No user has a certificate with this name", "no-such-member")));
        };
        if certificates.iter().any(|(other, _)| other != user) {
            let detail = "Several users have a certificate with this subject: specify its issuer too";
            return Ok(Err(Problem::new(StatusCode::CONFLICT, detail).with_kind("ambiguous-subject")));
        }
        if let Err(denial) = voms::resolve_attributes(view, vo, certificate, &FqanRequest::default())? {
            let suspended = matches!(denial, VomsDenial::Suspended { .. } | VomsDenial::AupUnsigned(_));
            let kind = if suspended { "suspended-member" } else { "no-such-member" };
            return Ok(Err(not_found(denial.to_string(), kind)));
        }
        let groups = read_access.user_fqans(vo, *user)?.into_iter();
        let fqans = groups.filter_map(|group| to_view(group, vo.row.short_fqans)).collect();
        Ok(Ok(ListFqansResponse { user: user.to_string(), fqans }))
    });
    holder.await.map(Json)
}
