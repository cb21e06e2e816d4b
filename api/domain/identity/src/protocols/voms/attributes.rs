//! The groups, roles and attributes that a certificate's holder may have in a VO.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::fqan::Fqan;
use super::record::Vos;
use super::select_fqans::{FqanRequest, select};
use crate::RecordKey as _;
use crate::authentication::hook::{self, HookAnswers, HookQuery};
use crate::authentication::session::Amr;
use crate::authentication::sign_in_rule::{self, RuleDecision};
use crate::ids::UserId;
use crate::realms::realm;
use crate::tokens::token::UserAuthentication;
use crate::users::access_blocker::{self, AccessBlocker, AccessMethod, UserBlockedError};
use crate::users::group;
use crate::users::user::{self, CertificateIdentity};

/// The maximum number of bytes of all FQANs in a certificate, and likewise of all generic attributes. The certificate
/// is sent in the handshake of every connection to a site, and Java servers reject a handshake message of more than 32
/// KiB.
pub(super) const MAX_BYTES: usize = 12 * 1024;

/// The generic attribute by which the software of some experiments (ATLAS, `LHCb`) identifies users. A user without
/// this attribute is identified by their user name. Users can set the attribute themselves only if the realm lists it
/// among its profile fields or editable fields.
const NICKNAME: &str = "nickname";

/// The content of an attribute certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VomsAttributes {
    /// The holder of the certificate.
    pub user_id: UserId,
    /// The holder's user name, for logs.
    pub user_name: String,
    /// The FQANs, in the form that the VO uses. The first is the primary one.
    pub fqans: Vec<String>,
    /// Whether the first FQAN is the one that the client asked to be first. True if it requested no order.
    pub is_order_satisfied: bool,
    /// The names and values of the user's attributes, which VOMS calls generic attributes.
    pub generic_attributes: Vec<(String, String)>,
    /// The number of FQANs and generic attributes that were omitted, because there are too many or the client's proxy
    /// may not get them. The client must be warned about them.
    pub omitted_count: usize,
    /// When the account or its membership in the VO expires, as cluster time in ms; zero means never. No certificate
    /// may last longer.
    pub expires_ms: u64,
}

/// The reason why no attribute certificate is issued. Clients match on these messages.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum VomsDenial {
    /// No user has the certificate, or the user is not a member of the VO.
    #[error("User unknown to this VO: '{subject}' (issued by '{issuer}')")]
    UnknownUser {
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
    AupUnsigned(UserBlockedError),
    /// A sign-in rule of the realm does not admit the user.
    #[error("User is not authorized: {0}")]
    DeniedByRule(Box<RuleDecision>),
    /// The user does not have the requested FQAN, which may not even exist.
    #[error("User is not authorized to request attribute '{0}' or attribute does not exist.")]
    FqanNotHeld(String),
    /// The user's proxy already has attribute certificates of the VO, and they contain none of the FQANs that would be
    /// issued.
    #[error(
        "User is not authorized to request attributes that the proxy does not have yet: use the certificate itself, or a \
         new proxy."
    )]
    NotInProxy,
}

/// Describes the holder of a certificate to sign-in rules and hooks.
pub(super) const fn to_authentication(user: UserId) -> UserAuthentication<'static> {
    UserAuthentication { user, amr: &[Amr::Certificate], upstream_acr: "" }
}

/// Finds the sign-in hooks that have yet to admit a certificate's holder, given the result of [`resolve_attributes`].
/// They are asked even if a rule denies the holder, because the rule may read an attribute that they set.
///
/// # Errors
/// When storage fails.
pub fn find_pending_hooks(
    read: &dyn Read,
    vo: &StoredRecord<Vos>,
    certificate: &CertificateIdentity,
    resolved: &Result<VomsAttributes, VomsDenial>,
    answers: &HookAnswers,
) -> Result<Option<Box<HookQuery>>, AbortError> {
    let realm = realm::get(read, vo.realm_id())?.filter(|realm| realm.row.extension_use().sign_in_hooks);
    let Some(realm) = realm.filter(|_| matches!(resolved, Ok(_) | Err(VomsDenial::DeniedByRule(_)))) else {
        return Ok(None);
    };
    let Some(user) = user::find_by_certificate(read, &realm.key, certificate)? else { return Ok(None) };
    hook::find_for_sign_in(
        read,
        &realm,
        to_authentication(user.id()),
        AccessMethod::VomsProxy,
        &answers.list_passed(user.id()),
    )
}

/// Returns the groups, roles and attributes that the holder of this certificate may have. The certificate must have
/// been verified, and `vo` must come from the same `read`.
///
/// Reads only the user's own groups, however many the realm has.
///
/// # Errors
/// Returns [`VomsDenial`] as the inner error, and the outer error when storage fails.
pub fn resolve_attributes(
    read: &dyn Read,
    vo: &StoredRecord<Vos>,
    certificate: &CertificateIdentity,
    request: &FqanRequest,
) -> Result<Result<VomsAttributes, VomsDenial>, AbortError> {
    let (realm, name) = &vo.key;
    let subject_and_issuer = || (certificate.subject.as_str().to_owned(), certificate.issuer.as_str().to_owned());
    let unknown_user = || {
        let (subject, issuer) = subject_and_issuer();
        Ok(Err(VomsDenial::UnknownUser { subject, issuer }))
    };
    let Some(user) = user::find_by_certificate(read, realm, certificate)? else { return unknown_user() };
    match access_blocker::find(read, &user, AccessMethod::VomsProxy)? {
        None => {}
        Some(AccessBlocker::AupUnsigned) => {
            return Ok(Err(VomsDenial::AupUnsigned(UserBlockedError::new(&user, AccessBlocker::AupUnsigned))));
        }
        Some(_) => {
            let (subject, issuer) = subject_and_issuer();
            return Ok(Err(VomsDenial::Suspended { subject, issuer }));
        }
    }
    let groups = group::effective_groups(read, realm, user.id())?;
    // Members of a group are members of all its ancestors.
    let Some(root) = groups.iter().find(|group| group.full_name == name.as_str()) else { return unknown_user() };
    let Some(settings) = realm::get(read, realm)? else { return unknown_user() };
    if let Some(decision) = sign_in_rule::check(read, &settings, to_authentication(user.id()), None)? {
        return Ok(Err(VomsDenial::DeniedByRule(Box::new(decision))));
    }
    let user_fqans: Vec<_> = groups.iter().filter_map(|group| Fqan::from_group(name, &vo.row, group).ok()).collect();
    let mut selected = match select(&user_fqans, request) {
        Ok(selected) => selected,
        Err(text) => return Ok(Err(VomsDenial::FqanNotHeld(text))),
    };
    if selected.is_empty() {
        return unknown_user();
    }
    let selected_count = selected.len();
    if let Some(held_fqans) = request.proxy_fqans.as_ref().filter(|_| !vo.row.extendable_proxies) {
        selected.retain(|fqan| held_fqans.contains(fqan));
    }
    if selected.is_empty() {
        return Ok(Err(VomsDenial::NotInProxy));
    }
    let in_order = request.order.first().is_none_or(|text| {
        let requested = Fqan::parse(text).ok();
        requested.zip(selected.first()).is_some_and(|(requested, first)| first.matches(&requested))
    });
    // A user whose end time has passed is in the realm's grace period.
    let account_expiry = if user::has_expired(&user.row, read.now()) { 0 } else { user.row.end_time_ms };
    let expires_ms = match (account_expiry, root.expires_ms) {
        (0, end) | (end, 0) => end,
        (account, membership) => account.min(membership),
    };
    let mut fqans = Vec::new();
    let mut generic = Vec::new();
    let mut omitted = selected_count - selected.len();
    omitted += fill_within_limit(&mut fqans, selected.iter().map(|fqan| fqan.format(vo.row.short_fqans)), String::len);
    let user_id = user.key.1;
    let row = user.row;
    let user_name = row.user_name;
    let nickname = !row.attributes.iter().any(|attribute| attribute.name == NICKNAME);
    let nickname = nickname.then(|| (NICKNAME.to_owned(), user_name.clone()));
    let attributes =
        nickname.into_iter().chain(row.attributes.into_iter().map(|attribute| (attribute.name, attribute.value)));
    omitted += fill_within_limit(&mut generic, attributes, |(name, value)| name.len() + value.len());
    Ok(Ok(VomsAttributes {
        user_id,
        user_name,
        fqans,
        is_order_satisfied: in_order,
        generic_attributes: generic,
        omitted_count: omitted,
        expires_ms,
    }))
}

/// Adds items until their total size reaches [`MAX_BYTES`], and returns how many were omitted.
fn fill_within_limit<T>(target: &mut Vec<T>, items: impl Iterator<Item = T>, size: impl Fn(&T) -> usize) -> usize {
    let mut bytes = 0;
    let mut omitted = 0;
    for item in items {
        bytes += size(&item);
        if bytes <= MAX_BYTES {
            target.push(item);
        } else {
            omitted += 1;
        }
    }
    omitted
}
