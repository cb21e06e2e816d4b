//! The groups, roles and attributes that a certificate's holder may have in a VO.

use raft_store_core::{Abort, Read, Stored};

use super::fqan::Fqan;
use super::record::Vos;
use super::select::{Asked, select};
use crate::group;
use crate::ids::UserId;
use crate::obstacle::{self, Obstacle, Stopped, Way};
use crate::user::{self, CertificateIdentity};

/// The maximum number of bytes of all FQANs in a certificate, and likewise of all generic attributes. The certificate
/// is sent in the handshake of every connection to a site, and Java servers reject a handshake message of more than 32
/// KiB.
pub(super) const MAX_BYTES: usize = 12 * 1024;

/// The generic attribute by which the software of some experiments (ATLAS, `LHCb`) identifies users. A user without
/// this attribute is identified by their user name, which, like attributes, only administrators can change.
const NICKNAME: &str = "nickname";

/// The content of an attribute certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attributes {
    /// The holder of the certificate.
    pub person: UserId,
    /// The holder's user name, for logs.
    pub user_name: String,
    /// The FQANs, in the form that the VO uses. The first is the primary one.
    pub fqans: Vec<String>,
    /// Whether the first FQAN is the one that the client asked to be first. True if it requested no order.
    pub in_order: bool,
    /// The names and values of the user's attributes, which VOMS calls generic attributes.
    pub generic: Vec<(String, String)>,
    /// The number of FQANs and generic attributes that were omitted, because there are too many or the client's proxy
    /// may not get them. The client must be warned about them.
    pub left_out: usize,
    /// When the account or its membership in the VO expires, as cluster time in ms; zero means never. No certificate
    /// may last longer.
    pub ends_ms: u64,
}

/// The reason why no attribute certificate is issued. Clients match on these messages.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Refused {
    /// No user has the certificate, or the user is not a member of the VO.
    #[error("User unknown to this VO: '{subject}' (issued by '{issuer}')")]
    Unknown {
        /// The certificate's subject.
        subject: String,
        /// The certificate's issuer.
        issuer: String,
    },
    /// The user is suspended, or their account has expired.
    #[error("User '{subject}, {issuer}' is not active.")]
    Suspended {
        /// The certificate's subject.
        subject: String,
        /// The certificate's issuer.
        issuer: String,
    },
    /// The user must first sign the realm's AUP.
    #[error(transparent)]
    RulesUnsigned(Stopped),
    /// The user does not have the requested FQAN, which may not even exist.
    #[error("User is not authorized to request attribute '{0}' or attribute does not exist.")]
    NotTheirs(String),
    /// The user's proxy already has attribute certificates of the VO, and they contain none of the FQANs that would be
    /// issued.
    #[error(
        "User is not authorized to request attributes that the proxy does not have yet: use the certificate itself, or a \
         new proxy."
    )]
    NotInProxy,
}

/// Returns the groups, roles and attributes that the holder of this certificate may have. The certificate must have
/// been verified, and `vo` must come from the same `read`.
///
/// Reads only the user's own groups, however many the realm has.
///
/// # Errors
/// Returns [`Refused`] as the inner error, and the outer error when storage fails.
pub fn attributes(
    read: &impl Read,
    vo: &Stored<Vos>,
    certificate: &CertificateIdentity,
    asked: &Asked,
) -> Result<Result<Attributes, Refused>, Abort> {
    let (realm, name) = &vo.key;
    let named = || (certificate.subject.as_str().to_owned(), certificate.issuer.as_str().to_owned());
    let unknown = || {
        let (subject, issuer) = named();
        Ok(Err(Refused::Unknown { subject, issuer }))
    };
    let Some(person) = user::by_certificate(read, realm, certificate)? else { return unknown() };
    match obstacle::between(read, &person, Way::VomsProxy)? {
        None => {}
        Some(Obstacle::RulesUnsigned) => {
            return Ok(Err(Refused::RulesUnsigned(Stopped::new(&person, Obstacle::RulesUnsigned))));
        }
        Some(_) => {
            let (subject, issuer) = named();
            return Ok(Err(Refused::Suspended { subject, issuer }));
        }
    }
    let groups = group::groups_of(read, realm, person.key.1)?;
    // Members of a group are members of all its ancestors.
    let Some(root) = groups.iter().find(|group| group.full_name == name.as_str()) else { return unknown() };
    let theirs: Vec<_> = groups.iter().filter_map(|group| Fqan::of(name, &vo.row, group).ok()).collect();
    let mut chosen = match select(&theirs, asked) {
        Ok(chosen) => chosen,
        Err(text) => return Ok(Err(Refused::NotTheirs(text))),
    };
    if chosen.is_empty() {
        return unknown();
    }
    let all = chosen.len();
    if let Some(held) = asked.held.as_ref().filter(|_| !vo.row.extendable_proxies) {
        chosen.retain(|fqan| held.contains(fqan));
    }
    if chosen.is_empty() {
        return Ok(Err(Refused::NotInProxy));
    }
    let in_order = asked.order.first().is_none_or(|text| {
        let wanted = Fqan::parse(text).ok();
        wanted.zip(chosen.first()).is_some_and(|(wanted, first)| first.answers(&wanted))
    });
    // A user whose end time has passed is in the realm's grace period.
    let account_ends = if user::has_ended(&person.row, read.now()) { 0 } else { person.row.end_time_ms };
    let ends_ms = match (account_ends, root.ends_ms) {
        (0, end) | (end, 0) => end,
        (account, membership) => account.min(membership),
    };
    let (mut fqans, mut generic) = (Vec::new(), Vec::new());
    let mut left_out = all - chosen.len();
    left_out += fill(&mut fqans, chosen.iter().map(|fqan| fqan.spelled(vo.row.short_fqans)), String::len);
    let (person, row) = (person.key.1, person.row);
    let user_name = row.user_name;
    let nickname = !row.attributes.iter().any(|one| one.name == NICKNAME);
    let nickname = nickname.then(|| (NICKNAME.to_owned(), user_name.clone()));
    let attributes = nickname.into_iter().chain(row.attributes.into_iter().map(|one| (one.name, one.value)));
    left_out += fill(&mut generic, attributes, |(name, value)| name.len() + value.len());
    Ok(Ok(Attributes { person, user_name, fqans, in_order, generic, left_out, ends_ms }))
}

/// Adds items until their total size reaches [`MAX_BYTES`], and returns how many were omitted.
fn fill<T>(into: &mut Vec<T>, items: impl Iterator<Item = T>, size: impl Fn(&T) -> usize) -> usize {
    let (mut bytes, mut left_out) = (0, 0);
    for item in items {
        bytes += size(&item);
        if bytes <= MAX_BYTES {
            into.push(item);
        } else {
            left_out += 1;
        }
    }
    left_out
}
