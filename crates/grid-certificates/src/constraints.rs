//! Name constraints (RFC 5280 §4.2.1.10): the names for which a CA may issue certificates, as restricted by the CAs
//! above it.

use x509_parser::extensions::{GeneralName as Parsed, GeneralSubtree, NameConstraints};

use crate::certificate::Certificate;
use crate::name::{EMAIL, Name};

/// A name in a certificate, or the base of a subtree in a constraint.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum GeneralName {
    Directory(Name),
    Mail(String),
    Host(String),
    /// An IP address. In a constraint it is followed by its mask.
    Address(Vec<u8>),
    /// Any other name type, identified by its tag.
    Other(u32),
}

/// The `nameConstraints` extension.
#[derive(Clone, Debug)]
pub(crate) struct Constraints {
    permitted: Vec<GeneralName>,
    excluded: Vec<GeneralName>,
}

impl GeneralName {
    pub(crate) fn new(name: &Parsed<'_>) -> Self {
        match name {
            Parsed::DirectoryName(name) => Self::Directory(Name::new(name)),
            Parsed::RFC822Name(address) => Self::Mail(address.to_ascii_lowercase()),
            Parsed::DNSName(host) => Self::Host(host.to_ascii_lowercase()),
            Parsed::IPAddress(address) => Self::Address(address.to_vec()),
            Parsed::OtherName(..) => Self::Other(0),
            Parsed::X400Address(_) => Self::Other(3),
            Parsed::EDIPartyName(_) => Self::Other(5),
            Parsed::URI(_) => Self::Other(6),
            Parsed::RegisteredID(_) => Self::Other(8),
            Parsed::Invalid(tag, _) => Self::Other(tag.0),
        }
    }

    /// Returns whether both names have the same type, so that a constraint applies to a name.
    fn is_like(&self, other: &Self) -> bool {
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
            Self::Mail(_) => Some(1),
            Self::Host(_) => Some(2),
            Self::Directory(_) => Some(4),
            Self::Address(_) => Some(7),
            Self::Other(_) => None,
        }
    }

    /// Returns whether the name is within the subtree, or `None` if that cannot be determined.
    fn is_within(&self, part: &Self) -> Option<bool> {
        match (self, part) {
            (Self::Directory(name), Self::Directory(part)) => Some(name.is_within(part)),
            (Self::Host(host), Self::Host(part)) => Some(host_is_within(host, part)),
            (Self::Mail(address), Self::Mail(part)) if part.contains('@') => Some(address == part),
            (Self::Mail(address), Self::Mail(part)) => {
                let (_, host) = address.rsplit_once('@')?;
                // Without a leading dot, the constraint matches only that exact host.
                Some(if part.starts_with('.') { host_is_within(host, part) } else { host == part })
            }
            (Self::Address(address), Self::Address(part)) => {
                let (network, mask) = part.split_at_checked(address.len())?;
                (mask.len() == address.len()).then(|| {
                    address.iter().zip(network).zip(mask).all(|((one, other), mask)| one & mask == other & mask)
                })
            }
            _ => None,
        }
    }
}

impl Constraints {
    pub(crate) fn new(constraints: &NameConstraints<'_>) -> Self {
        let names = |trees: &Option<Vec<GeneralSubtree<'_>>>| {
            trees.iter().flatten().map(|tree| GeneralName::new(&tree.base)).collect()
        };
        Self { permitted: names(&constraints.permitted_subtrees), excluded: names(&constraints.excluded_subtrees) }
    }

    /// Returns whether a CA with these constraints may issue `certificate`, directly or through the CAs below it.
    pub(crate) fn allow(&self, certificate: &Certificate) -> bool {
        let subject =
            Some(GeneralName::Directory(certificate.subject.clone())).filter(|_| !certificate.subject.is_empty());
        // Older certificates have the email address only in the subject.
        let has_mail = certificate.other_names.iter().any(|name| matches!(name, GeneralName::Mail(_)));
        let mail =
            certificate.subject.texts(EMAIL).filter(|_| !has_mail).map(|text| GeneralName::Mail(text.to_owned()));
        subject.iter().chain(&certificate.other_names).cloned().chain(mail).all(|name| self.allow_name(&name))
    }

    fn allow_name(&self, name: &GeneralName) -> bool {
        let permitted: Vec<_> = self.permitted.iter().filter(|part| part.is_like(name)).collect();
        let excluded = self.excluded.iter().filter(|part| part.is_like(name));
        // A name that cannot be compared is treated as excluded and as not permitted.
        (permitted.is_empty() || permitted.iter().any(|part| name.is_within(part) == Some(true)))
            && excluded.into_iter().all(|part| name.is_within(part) == Some(false))
    }
}

fn host_is_within(host: &str, part: &str) -> bool {
    let host = host.strip_suffix('.').unwrap_or(host);
    match host.strip_suffix(part) {
        Some("") => true,
        Some(before) => part.is_empty() || part.starts_with('.') || before.ends_with('.'),
        None => false,
    }
}
