//! Limits a proxy that already has attribute certificates to the groups and roles in them. Otherwise a program to which
//! a user delegated one group could obtain the others, through another attribute certificate or a token.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Read};
use woad_attribute_certificates::AttributeCertificate;

use super::fqan::Fqan;
use crate::ids::{RealmId, UserId, VoName};
use crate::users::group::{self, EffectiveGroup};

/// Returns the groups and roles in the attribute certificates of a client's proxies, or `None` if there are no such
/// certificates. `proxies` holds the certificates of each proxy. With `vo`, only certificates of that VO are
/// considered.
///
/// The certificates are not verified, because they can only restrict access. For that to hold, only the FQANs common to
/// all proxies apply: the holder of a proxy's key can sign a further proxy with a forged certificate.
#[must_use]
pub fn proxy_fqans(proxies: &[Vec<Vec<u8>>], vo: Option<&VoName>) -> Option<BTreeSet<Fqan>> {
    let fqans_of_proxy = |certificates: &Vec<Vec<u8>>| {
        let read = certificates.iter().map(|der| AttributeCertificate::from_der(der).ok());
        // An unparseable certificate contains no FQANs and belongs to no VO.
        let relevant: Vec<_> = read
            .filter(|certificate| {
                vo.is_none_or(|vo| certificate.as_ref().is_some_and(|certificate| belongs_to_vo(certificate, vo)))
            })
            .collect();
        let raw_fqans = || relevant.iter().flatten().flat_map(|certificate| &certificate.fqans);
        (!relevant.is_empty()).then(|| raw_fqans().filter_map(|text| Fqan::parse(text).ok()).collect::<BTreeSet<_>>())
    };
    proxies.iter().filter_map(fqans_of_proxy).reduce(|common, next| common.intersection(&next).cloned().collect())
}

fn belongs_to_vo(certificate: &AttributeCertificate<'_>, vo: &VoName) -> bool {
    certificate.policy_authority.split_once("://").is_some_and(|(name, _)| name.eq_ignore_ascii_case(vo.as_str()))
}

/// Returns the full names of a user's current groups that are in `held_fqans`. If a VO has extendable proxies, any of its
/// FQANs in `held_fqans` allows all of its groups.
pub(crate) fn groups_in_proxy(
    read: &dyn Read,
    realm: &RealmId,
    user: UserId,
    held_fqans: &BTreeSet<Fqan>,
) -> Result<Vec<String>, AbortError> {
    let mut names = Vec::new();
    for group in group::effective_groups(read, realm, user)? {
        if is_in_proxy(read, realm, &group, held_fqans)? {
            names.push(group.full_name);
        }
    }
    Ok(names)
}

fn is_in_proxy(
    read: &dyn Read,
    realm: &RealmId,
    group: &EffectiveGroup,
    held_fqans: &BTreeSet<Fqan>,
) -> Result<bool, AbortError> {
    let top = group.full_name.split('/').next().unwrap_or_default();
    let vo = match VoName::parse(top) {
        Ok(name) => super::get(read, realm, &name)?,
        Err(_) => None,
    };
    Ok(match vo {
        Some(vo) if vo.row.extendable_proxies => held_fqans.iter().any(|fqan| fqan.is_within(&vo.key.1)),
        Some(vo) => Fqan::from_group(&vo.key.1, &vo.row, group).is_ok_and(|(fqan, _)| held_fqans.contains(&fqan)),
        // A VO whose attribute certificates are issued by other servers.
        None => Fqan::parse(&format!("/{}", group.full_name)).is_ok_and(|fqan| held_fqans.contains(&fqan)),
    })
}
