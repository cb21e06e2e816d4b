//! The identifiers by which a user is found in records: their ID, their user name as an author, and the email addresses
//! that only they have.

use std::collections::BTreeSet;
use std::net::IpAddr;

use memchr::memmem;
use raft_store_core::{AbortError, StoredRecord};

use super::record::ErasedUsers;
use crate::RecordKey as _;
use crate::ids::{RequestId, UserId};

/// The identifiers of a user who is being erased.
#[derive(Clone, Debug)]
pub(crate) struct UserIdentifiers {
    pub(super) id: UserId,
    /// The ID that replaces the user's.
    pub(super) pseudonym: UserId,
    pub(super) user_names: Vec<String>,
    /// The IDs of the user's registration requests.
    pub(super) registration_requests: BTreeSet<RequestId>,
    /// The IP addresses that only this user came from.
    pub(super) ips: Vec<IpAddr>,
    /// The email addresses that only this user has, and the author names under which a restore records their actions.
    patterns: Vec<TextPattern>,
}

/// An email address as it is encoded in records, in lower case. The surrounding bytes prevent a match within a longer
/// address.
#[derive(Clone, Debug)]
struct TextPattern {
    /// The encoding in a field, with its length prefix.
    in_field: Vec<u8>,
    /// The encoding in a key, with its terminator.
    in_key: Vec<u8>,
    length: usize,
}

impl TextPattern {
    fn new(address: &str) -> Self {
        let mut in_field = Vec::with_capacity(address.len() + 2);
        prost::encoding::encode_varint(address.len() as u64, &mut in_field);
        in_field.extend_from_slice(address.as_bytes());
        let in_key = [address.as_bytes(), &[0, 1]].concat().to_ascii_lowercase();
        Self { in_field: in_field.to_ascii_lowercase(), in_key, length: address.len() }
    }
}

impl UserIdentifiers {
    /// Returns the identifiers of an erasure in progress, or `None` if it is complete.
    pub(super) fn from_erasure(erased: &StoredRecord<ErasedUsers>) -> Result<Option<Self>, AbortError> {
        let Some(traces) = &erased.row.traces else { return Ok(None) };
        let parse_id = |bytes: &[u8]| <[u8; 16]>::try_from(bytes).map_err(|_| AbortError::corrupt("erased user"));
        let authors: Vec<String> = traces.user_names().map(|name| format!("user {name}")).collect();
        let exclusive = traces.emails.iter().filter(|address| !traces.shared_emails.contains(address));
        Ok(Some(Self {
            id: UserId(parse_id(&traces.id)?),
            pseudonym: erased.user_id(),
            user_names: traces.user_names().cloned().collect(),
            registration_requests: traces
                .registration_requests
                .iter()
                .map(|request_id| parse_id(request_id).map(RequestId))
                .collect::<Result<_, _>>()?,
            ips: traces.ips.iter().filter_map(|position| position.parse().ok()).collect(),
            patterns: exclusive.chain(&authors).map(|text| TextPattern::new(text)).collect(),
        }))
    }

    /// Iterates over the email addresses and the author names that are searched for, in lower case.
    pub(super) fn texts(&self) -> impl Iterator<Item = &[u8]> {
        self.patterns.iter().filter_map(|pattern| pattern.in_key.get(..pattern.length))
    }

    fn id_encodings(id: UserId) -> [Vec<u8>; 2] {
        [id.0.to_vec(), id.to_string().into_bytes()]
    }

    /// Whether the bytes of a record or key contain the user's ID.
    pub(super) fn is_id_in(&self, bytes: &[u8]) -> bool {
        Self::id_encodings(self.id).iter().any(|id| memmem::find(bytes, id).is_some())
    }

    /// Whether the bytes contain an address that only this user has.
    pub(super) fn is_email_or_author_in(&self, bytes: &[u8]) -> bool {
        let lower_case = bytes.to_ascii_lowercase();
        let contains_bytes = |part: &[u8]| memmem::find(&lower_case, part).is_some();
        self.patterns.iter().any(|address| contains_bytes(&address.in_field) || contains_bytes(&address.in_key))
    }

    /// Returns the bytes with the ID replaced by the pseudonym and addresses masked: `mira@lab.example` becomes
    /// `xxxx@xxx.xxxxxxx`. All lengths are preserved, so that the record still decodes.
    pub(super) fn pseudonymise(&self, bytes: &[u8]) -> Vec<u8> {
        let mut out = bytes.to_vec();
        for (old, new) in Self::id_encodings(self.id).iter().zip(Self::id_encodings(self.pseudonym)) {
            for position in memmem::find_iter(bytes, old) {
                if let Some(part) = out.get_mut(position..position + new.len()) {
                    part.copy_from_slice(&new);
                }
            }
        }
        let lower_case = bytes.to_ascii_lowercase();
        for TextPattern { in_field, length, .. } in &self.patterns {
            for position in memmem::find_iter(&lower_case, in_field) {
                let end = position + in_field.len();
                let chars = out.get_mut(end - length..end).into_iter().flatten();
                chars.filter(|byte| !matches!(byte, b'@' | b'.')).for_each(|byte| *byte = b'x');
            }
        }
        out
    }
}
