//! The fields of each resource that lists keep in memory, so that they can search and sort without reading records.

use raft_store_core::StoredRecord;

use super::collation::{dictionary_key, remove_accents};
use crate::lifecycle::aup;
use crate::text::fold;
use crate::users::group::Groups;
use crate::users::user::{Authority, Label, UserStatus, Users};

/// The encoded active flag of an active user.
pub(super) const ACTIVE: &[u8] = b"1";
/// The encoded active flag of a suspended user, which sorts first.
const SUSPENDED: &[u8] = b"0";
/// The latest time that [`encode_timestamp`] can encode.
const LATEST_MS: u64 = (1 << 48) - 1;

/// A field of a list row. The discriminants are never persisted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub enum ListField {
    /// The user name's key in dictionary order. Stored only if it differs from [`Self::UserName`].
    UserNameKey,
    /// The family name's key in dictionary order. Stored only if it differs from [`Self::FamilyName`].
    FamilyNameKey,
    /// The user name, folded. Every user has one, and it is unique.
    UserName,
    /// A user's display name, a group's leaf name, a role's name or a client's name and ID, folded.
    DisplayName,
    /// The formatted full name, folded.
    FormattedName,
    /// The family name, folded.
    FamilyName,
    /// The given name, folded.
    GivenName,
    /// An email address, folded. The primary address comes first.
    Email,
    /// Whether the account is active: `0` or `1`.
    Active,
    /// The creation time, encoded by [`encode_timestamp`].
    Created,
    /// The time of the last modification, encoded by [`encode_timestamp`].
    Modified,
    /// The account's end time, if it has one, encoded by [`encode_timestamp`].
    EndTime,
    /// The subject of one of the user's certificates, folded.
    CertificateSubject,
    /// An [`Authority`] of the user, as its discriminant.
    Authority,
    /// A label, exactly as it was given.
    Label,
    /// The leaf name of a group or role, exactly as it was given.
    LeafName,
    /// The ID of a group's parent.
    Parent,
    /// A client's ID, exactly as it was given.
    ClientId,
    /// A redirect URI or forward authentication origin of a client, folded.
    Url,
    /// A [`ClientFilter`](super::clients::ClientFilter) that a client matches at any time, as its discriminant.
    ClientFlag,
    /// The time of a client's last use or else its creation, encoded by [`encode_timestamp`].
    IdleSince,
    /// The creation time of an active client's oldest secret, encoded by [`encode_timestamp`]. Zero if the client's
    /// settings need a security check regardless of that.
    SecretCreated,
    /// A client's name in lower case. It may be empty.
    ClientName,
    /// A client's description in lower case. It may be empty.
    Description,
    /// The time of a client's last use, or zero, encoded by [`encode_timestamp`].
    LastUsed,
    /// A contact of a client, in lower case.
    Contact,
    /// A redirect URI or forward authentication origin of a client, in lower case.
    RedirectUri,
    /// All scopes of a client, separated by spaces.
    Scopes,
    /// A grant type that a client may use, as its stored number in big-endian order.
    GrantType,
    /// The time of a user's last AUP signature, if there is one, encoded by [`encode_timestamp`].
    AupSigned,
    /// A copy without accents of each searchable value that has any, so that search hints find the row.
    Unaccented,
}

impl ListField {
    /// The text fields of a user that a search can match.
    pub(super) const SEARCHABLE: [Self; 7] = [
        Self::UserName,
        Self::DisplayName,
        Self::FormattedName,
        Self::FamilyName,
        Self::GivenName,
        Self::Email,
        Self::CertificateSubject,
    ];

    const ALL: [Self; 31] = [
        Self::UserNameKey,
        Self::FamilyNameKey,
        Self::UserName,
        Self::DisplayName,
        Self::FormattedName,
        Self::FamilyName,
        Self::GivenName,
        Self::Email,
        Self::Active,
        Self::Created,
        Self::Modified,
        Self::EndTime,
        Self::CertificateSubject,
        Self::Authority,
        Self::Label,
        Self::LeafName,
        Self::Parent,
        Self::ClientId,
        Self::Url,
        Self::ClientFlag,
        Self::IdleSince,
        Self::SecretCreated,
        Self::ClientName,
        Self::Description,
        Self::LastUsed,
        Self::Contact,
        Self::RedirectUri,
        Self::Scopes,
        Self::GrantType,
        Self::AupSigned,
        Self::Unaccented,
    ];
}

/// Folds text into the form in which lists store and compare it.
#[must_use]
pub fn fold_text(text: &str) -> String {
    if text.is_ascii() { text.to_ascii_lowercase() } else { fold::word(text) }
}

/// Encodes a cluster time in ms so that byte order is chronological order.
#[must_use]
pub const fn encode_timestamp(ms: u64) -> [u8; 6] {
    let [_, _, bytes @ ..] = ms.to_be_bytes();
    bytes
}

/// Encodes a label. With an empty value, the result is a prefix of every label with this prefix and name, because none
/// of the parts contains a zero byte.
pub(super) fn encode_label(prefix: &str, name: &str, value: &str) -> Vec<u8> {
    [prefix, name, value].join("\0").into_bytes()
}

/// An encoder for a row: a sequence of fields, each as its number, its length in groups of seven bits, and its value.
#[derive(Default)]
pub(super) struct RowEncoder(pub(super) Vec<u8>);

impl RowEncoder {
    pub(super) fn push_bytes(&mut self, field: ListField, value: &[u8]) {
        self.0.push(field as u8);
        let mut length = value.len();
        while length >= 0x80 {
            self.0.push(u8::try_from(length & 0x7f).unwrap_or_default() | 0x80);
            length >>= 7;
        }
        self.0.push(u8::try_from(length).unwrap_or_default());
        self.0.extend_from_slice(value);
    }

    /// Appends folded text, unless it is empty.
    fn push_text(&mut self, field: ListField, text: &str) {
        if !text.is_empty() {
            self.push_bytes(field, fold_text(text).as_bytes());
        }
    }

    fn push_dictionary_key(&mut self, field: ListField, text: &str) {
        if text.is_ascii() {
            return;
        }
        let folded = fold_text(text);
        let key = dictionary_key(&folded);
        if key != folded {
            self.push_bytes(field, key.as_bytes());
        }
    }

    fn push_unaccented_copies(&mut self) {
        let mut copies: Vec<String> = Vec::new();
        for (field, value) in RowFields(&self.0).entries() {
            if !value.is_ascii() && ListField::SEARCHABLE.contains(&field) {
                let copy = remove_accents(&String::from_utf8_lossy(value));
                // The display name usually contains the other names.
                if copy.as_bytes() != value && !copies.iter().any(|earlier| earlier.contains(&copy)) {
                    copies.push(copy);
                }
            }
        }
        for copy in copies {
            self.push_bytes(ListField::Unaccented, copy.as_bytes());
        }
    }

    fn push_timestamps(&mut self, created_ms: u64, modified_ms: u64) {
        self.push_bytes(ListField::Created, &encode_timestamp(created_ms));
        self.push_bytes(ListField::Modified, &encode_timestamp(modified_ms));
    }

    fn push_labels(&mut self, labels: &[Label]) {
        for label in labels {
            self.push_bytes(ListField::Label, &encode_label(&label.prefix, &label.name, &label.value));
        }
    }

    /// Encodes a user's row. Returns `None` if the user is being deleted.
    pub(super) fn encode_user(stored: &StoredRecord<Users>) -> Option<Vec<u8>> {
        let row = &stored.row;
        if row.status == UserStatus::Deleting.to_stored() {
            return None;
        }
        let mut out = Self::default();
        out.push_dictionary_key(ListField::UserNameKey, &row.user_name);
        out.push_dictionary_key(ListField::FamilyNameKey, row.name.as_ref().map_or("", |name| &name.family));
        out.push_text(ListField::UserName, &row.user_name);
        out.push_text(ListField::DisplayName, &row.display_name);
        if let Some(name) = &row.name {
            out.push_text(ListField::FormattedName, &name.formatted);
            out.push_text(ListField::FamilyName, &name.family);
            out.push_text(ListField::GivenName, &name.given);
        }
        let first = row.primary_email();
        out.push_text(ListField::Email, first.map_or("", |email| &email.value));
        for email in row.emails.iter().filter(|email| !first.is_some_and(|first| std::ptr::eq(first, *email))) {
            out.push_text(ListField::Email, &email.value);
        }
        out.push_bytes(
            ListField::Active,
            if row.status == UserStatus::Active.to_stored() { ACTIVE } else { SUSPENDED },
        );
        out.push_timestamps(row.created_ms, row.modified_ms);
        if row.end_time_ms != 0 {
            out.push_bytes(ListField::EndTime, &encode_timestamp(row.end_time_ms.min(LATEST_MS)));
        }
        for certificate in &row.certificates {
            out.push_text(ListField::CertificateSubject, &certificate.subject);
        }
        for (is_granted, authority) in [(row.administrator, Authority::Administrator), (row.reader, Authority::Reader)]
        {
            if is_granted {
                out.push_bytes(ListField::Authority, &[authority as u8]);
            }
        }
        out.push_labels(&row.labels);
        if let Some(signed_ms) = aup::signed_ms(row) {
            out.push_bytes(ListField::AupSigned, &encode_timestamp(signed_ms));
        }
        out.push_unaccented_copies();
        Some(out.0)
    }

    /// Encodes a group's row.
    pub(super) fn encode_group(stored: &StoredRecord<Groups>) -> Vec<u8> {
        let mut out = Self::default();
        out.push_text(ListField::DisplayName, &stored.row.name);
        out.push_timestamps(stored.row.created_ms, stored.row.modified_ms);
        out.push_labels(&stored.row.labels);
        out.push_bytes(ListField::LeafName, stored.row.name.as_bytes());
        if let Some(parent) = stored.row.parent() {
            out.push_bytes(ListField::Parent, &parent.0);
        }
        out.0
    }
}

/// The fields of one resource, in the order of [`ListField`]. A field may have several values, or none.
#[derive(Clone, Copy, Debug)]
pub struct RowFields<'a>(pub(super) &'a [u8]);

impl<'a> RowFields<'a> {
    /// Iterates over all fields with their values.
    pub fn entries(self) -> impl Iterator<Item = (ListField, &'a [u8])> {
        let mut rest = self.0;
        std::iter::from_fn(move || decode_next(&mut rest))
    }

    /// Iterates over the values of a field.
    pub fn values(self, field: ListField) -> impl Iterator<Item = &'a [u8]> {
        let matching = self.entries().skip_while(move |(label, _)| *label < field);
        matching.take_while(move |(label, _)| *label == field).map(|(_, value)| value)
    }

    /// Returns a field's first value, which is the primary one.
    #[must_use]
    pub fn first(self, field: ListField) -> Option<&'a [u8]> {
        self.values(field).next().or_else(|| match field {
            ListField::UserNameKey => self.values(ListField::UserName).next(),
            ListField::FamilyNameKey => self.values(ListField::FamilyName).next(),
            _ => None,
        })
    }

    /// Returns whether the row is that of a user who is not suspended.
    #[must_use]
    pub fn is_active(self) -> bool {
        self.first(ListField::Active) == Some(ACTIVE)
    }
}

fn decode_next<'a>(fields: &mut &'a [u8]) -> Option<(ListField, &'a [u8])> {
    let (number, mut rest) = fields.split_first()?;
    let mut length = 0;
    let mut shift = 0;
    loop {
        let (byte, remaining) = rest.split_first()?;
        rest = remaining;
        length |= usize::from(byte & 0x7f) << shift;
        shift += 7;
        if *byte < 0x80 {
            break;
        }
    }
    let (value, remaining) = rest.split_at_checked(length)?;
    *fields = remaining;
    Some((*ListField::ALL.get(usize::from(*number))?, value))
}
