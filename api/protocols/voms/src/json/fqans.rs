//! `GET /voms/{vo}/fqans`: the groups and roles of a certificate's holder.

use axum::Json;
use http::StatusCode;
use serde::Serialize;
use woad_http::{Form, Problem, Services};
use woad_identity::user::DistinguishedName;
use woad_identity::voms::{self, Asked, GroupExplained, Kind, Refused};

use super::call::{Call, not_found};
use super::fault::HttpFault;

/// A group or role that a user has.
#[derive(Serialize)]
struct Told {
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
pub(super) struct Holder {
    /// The user's ID, which is `sub` in tokens.
    user: String,
    /// The FQANs, sorted by the group's full name.
    fqans: Vec<Told>,
}

fn name(query: &Form, field: &str) -> Result<Option<DistinguishedName>, Problem> {
    let invalid = |fault| {
        let detail = format!("{field}: {fault}; write it as CN=Mira,O=Lab,C=IT or /C=IT/O=Lab/CN=Mira");
        Problem::new(StatusCode::BAD_REQUEST, detail).of_kind("invalid-name")
    };
    query.get(field).map(|text| DistinguishedName::read(text).map_err(invalid)).transpose()
}

fn told(explained: GroupExplained, short: bool) -> Option<Told> {
    let (fqan, kind) = explained.fqan.ok()?;
    let kind = match kind {
        Kind::Compulsory => "group",
        Kind::Optional => "optional_group",
        Kind::Role => "role",
    };
    Some(Told { fqan: fqan.spelled(short), kind, group: explained.group, scope: explained.scope })
}

/// Returns the FQANs of the user whose certificate has the given `subject` and, optionally, `issuer`.
pub(super) async fn fqans(services: Services, call: Call) -> Result<Json<Holder>, HttpFault> {
    let query = call.query(&["subject", "issuer"])?;
    let subject = name(query, "subject")?.ok_or_else(|| HttpFault::bad("subject: this parameter is required"))?;
    let issuer = name(query, "issuer")?.map(|issuer| issuer.usual());
    let holder = call.read(&services, |view, seen, vo| {
        let mut certificates = seen.certificates_of(&subject)?;
        certificates.retain(|(_, one)| issuer.as_ref().is_none_or(|issuer| one.issuer.usual() == *issuer));
        let Some((user, certificate)) = certificates.first() else {
            return Ok(Err(not_found("No user has a certificate with this name", "no-such-member")));
        };
        if certificates.iter().any(|(other, _)| other != user) {
            let detail = "Several users have a certificate with this subject: specify its issuer too";
            return Ok(Err(Problem::new(StatusCode::CONFLICT, detail).of_kind("ambiguous-subject")));
        }
        if let Err(refused) = voms::attributes(view, vo, certificate, &Asked::default())? {
            let suspended = matches!(refused, Refused::Suspended { .. } | Refused::RulesUnsigned(_));
            let kind = if suspended { "suspended-member" } else { "no-such-member" };
            return Ok(Err(not_found(refused.to_string(), kind)));
        }
        let groups = seen.fqans_of(vo, *user)?.into_iter();
        let fqans = groups.filter_map(|group| told(group, vo.row.short_fqans)).collect();
        Ok(Ok(Holder { user: user.to_string(), fqans }))
    });
    holder.await.map(Json)
}
