//! Limits proxies that already have attribute certificates to the groups and roles in these. Otherwise a program to which
//! somebody gave one group could fetch the others, by another attribute certificate or by a token.

use std::collections::BTreeSet;

use raft_store_core::{Abort, Read};
use woad_attribute_certificates::AttributeCertificate;

use super::fqan::Fqan;
use crate::group::{self, GroupOf};
use crate::ids::{RealmId, UserId, VoName};

/// The groups and roles in the attribute certificates of a client's proxies; `None`: there are no certificates. `proxies` has
/// those of each proxy. With `vo`, only certificates of this VO count.
///
/// They are not verified, since they can only take something away. For that, only what all proxies name counts: whoever has a
/// proxy's key can sign a further proxy with a forged one.
#[must_use]
pub fn held(proxies: &[Vec<Vec<u8>>], vo: Option<&VoName>) -> Option<BTreeSet<Fqan>> {
    let of_proxy = |certificates: &Vec<Vec<u8>>| {
        let read = certificates.iter().map(|der| AttributeCertificate::read(der).ok());
        // One that can't be read names nothing, and is of no VO.
        let counted: Vec<_> =
            read.filter(|one| vo.is_none_or(|vo| one.as_ref().is_some_and(|one| is_of(one, vo)))).collect();
        let fqans = || counted.iter().flatten().flat_map(|one| &one.fqans);
        (!counted.is_empty()).then(|| fqans().filter_map(|text| Fqan::parse(text).ok()).collect::<BTreeSet<_>>())
    };
    proxies.iter().filter_map(of_proxy).reduce(|all, next| all.intersection(&next).cloned().collect())
}

fn is_of(certificate: &AttributeCertificate<'_>, vo: &VoName) -> bool {
    certificate.authority.split_once("://").is_some_and(|(name, _)| name.eq_ignore_ascii_case(vo.as_str()))
}

/// The full names of a person's present groups that are in `held`. If a VO has extendable proxies, anything of it in `held`
/// allows all of its groups.
pub(crate) fn groups_held(
    read: &impl Read,
    realm: &RealmId,
    user: UserId,
    held: &BTreeSet<Fqan>,
) -> Result<Vec<String>, Abort> {
    let mut named = Vec::new();
    for group in group::groups_of(read, realm, user)? {
        if is_held(read, realm, &group, held)? {
            named.push(group.full_name);
        }
    }
    Ok(named)
}

fn is_held(read: &impl Read, realm: &RealmId, group: &GroupOf, held: &BTreeSet<Fqan>) -> Result<bool, Abort> {
    let top = group.full_name.split('/').next().unwrap_or_default();
    let vo = match VoName::parse(top) {
        Ok(name) => super::get(read, realm, &name)?,
        Err(_) => None,
    };
    Ok(match vo {
        Some(vo) if vo.row.extendable_proxies => held.iter().any(|fqan| fqan.is_within(&vo.key.1)),
        Some(vo) => Fqan::of(&vo.key.1, &vo.row, group).is_ok_and(|(fqan, _)| held.contains(&fqan)),
        // A VO that other servers certify.
        None => Fqan::parse(&format!("/{}", group.full_name)).is_ok_and(|fqan| held.contains(&fqan)),
    })
}
