//! Name constraints (RFC 5280 §4.2.1.10): the names for which a CA may issue certificates, as restricted by the CAs
//! above it.

use x509_parser::extensions::{GeneralName as X509GeneralName, GeneralSubtree, NameConstraints};

use crate::certificate::Certificate;
use crate::name::{CertificateName, EMAIL};

/// A name in a certificate, or the base of a subtree in a constraint.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum GeneralName {
    Directory(CertificateName),
    Email(String),
    Host(String),
    /// An IP address. In a constraint it is followed by its mask.
    IpAddress(Vec<u8>),
    /// Any other name type, identified by its tag.
    Other(u32),
}

/// The `nameConstraints` extension.
#[derive(Clone, Debug)]
pub(crate) struct SubtreeConstraints {
    permitted: Vec<GeneralName>,
    excluded: Vec<GeneralName>,
}

impl GeneralName {
    pub(crate) fn new(name: &X509GeneralName<'_>) -> Self {
        match name {
            X509GeneralName::DirectoryName(name) => Self::Directory(CertificateName::from_x509(name)),
            X509GeneralName::RFC822Name(address) => Self::Email(address.to_ascii_lowercase()),
            X509GeneralName::DNSName(host) => Self::Host(host.to_ascii_lowercase()),
            X509GeneralName::IPAddress(address) => Self::IpAddress(address.to_vec()),
            X509GeneralName::OtherName(..) => Self::Other(0),
            X509GeneralName::X400Address(_) => Self::Other(3),
            X509GeneralName::EDIPartyName(_) => Self::Other(5),
            X509GeneralName::URI(_) => Self::Other(6),
            X509GeneralName::RegisteredID(_) => Self::Other(8),
            X509GeneralName::Invalid(tag, _) => Self::Other(tag.0),
        }
    }

    /// Returns whether both names have the same type, so that a constraint applies to a name.
    fn is_same_type(&self, other: &Self) -> bool {
        use std::mem::discriminant;
        match (self, other) {
            (Self::Other(a), Self::Other(b)) => a == b,
            // A name that cannot be parsed still has the type given by its tag.
            (Self::Other(tag), known) | (known, Self::Other(tag)) => known.tag() == Some(*tag),
            (a, b) => discriminant(a) == discriminant(b),
        }
    }

    fn tag(&self) -> Option<u32> {
        match self {
            Self::Email(_) => Some(1),
            Self::Host(_) => Some(2),
            Self::Directory(_) => Some(4),
            Self::IpAddress(_) => Some(7),
            Self::Other(_) => None,
        }
    }

    /// Returns whether the name is within the subtree, or `None` if that cannot be determined.
    fn is_within(&self, subtree: &Self) -> Option<bool> {
        match (self, subtree) {
            (Self::Directory(name), Self::Directory(subtree)) => Some(name.is_within(subtree)),
            (Self::Host(host), Self::Host(subtree)) => Some(is_host_within(host, subtree)),
            (Self::Email(address), Self::Email(subtree)) if subtree.contains('@') => Some(address == subtree),
            (Self::Email(address), Self::Email(subtree)) => {
                let (_, host) = address.rsplit_once('@')?;
                // Without a leading dot, the constraint matches only that exact host.
                Some(if subtree.starts_with('.') { is_host_within(host, subtree) } else { host == subtree })
            }
            (Self::IpAddress(address), Self::IpAddress(subtree)) => {
                let (network, mask) = subtree.split_at_checked(address.len())?;
                (mask.len() == address.len()).then(|| {
                    address.iter().zip(network).zip(mask).all(|((one, other), mask)| one & mask == other & mask)
                })
            }
            _ => None,
        }
    }
}

impl SubtreeConstraints {
    pub(crate) fn new(constraints: &NameConstraints<'_>) -> Self {
        let subtree_names = |trees: &Option<Vec<GeneralSubtree<'_>>>| {
            trees.iter().flatten().map(|tree| GeneralName::new(&tree.base)).collect()
        };
        Self {
            permitted: subtree_names(&constraints.permitted_subtrees),
            excluded: subtree_names(&constraints.excluded_subtrees),
        }
    }

    /// Returns whether a CA with these constraints may issue `certificate`, directly or through the CAs below it.
    pub(crate) fn allows(&self, certificate: &Certificate) -> bool {
        let subject = (!certificate.subject.is_empty()).then_some(GeneralName::Directory(certificate.subject.clone()));
        // Older certificates have the email address only in the subject.
        let has_email = certificate.alternative_names.iter().any(|name| matches!(name, GeneralName::Email(_)));
        let email = certificate
            .subject
            .text_values(EMAIL)
            .filter(|_| !has_email)
            .map(|text| GeneralName::Email(text.to_owned()));
        subject.iter().chain(&certificate.alternative_names).cloned().chain(email).all(|name| self.allows_name(&name))
    }

    fn allows_name(&self, name: &GeneralName) -> bool {
        let permitted: Vec<_> = self.permitted.iter().filter(|subtree| subtree.is_same_type(name)).collect();
        let excluded = self.excluded.iter().filter(|subtree| subtree.is_same_type(name));
        // A name that cannot be compared is treated as excluded and as not permitted.
        (permitted.is_empty() || permitted.iter().any(|subtree| name.is_within(subtree) == Some(true)))
            && excluded.into_iter().all(|subtree| name.is_within(subtree) == Some(false))
    }
}

fn is_host_within(host: &str, subtree: &str) -> bool {
    let host = host.strip_suffix('.').unwrap_or(host);
    match host.strip_suffix(subtree) {
        Some("") => true,
        Some(before) => subtree.is_empty() || subtree.starts_with('.') || before.ends_with('.'),
        None => false,
    }
}
