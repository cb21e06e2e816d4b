//! The identifiers by which a user is found in records: their id, their user name as an author, and the email addresses
//! that only they have.

use std::collections::BTreeSet;
use std::net::IpAddr;

use memchr::memmem;
use raft_store_core::{Abort, Stored};

use super::record::ErasedPeople;
use crate::ids::{RequestId, UserId};

/// The identifiers of a user who is being erased.
#[derive(Clone, Debug)]
pub(crate) struct Names {
    pub(super) id: UserId,
    /// The id that replaces the user's.
    pub(super) called: UserId,
    pub(super) user_name: String,
    /// The ids of the user's registration requests.
    pub(super) applications: BTreeSet<RequestId>,
    /// The IP addresses that only this user came from.
    pub(super) places: Vec<IpAddr>,
    /// The email addresses that only this user has, and the author name under which a restore records their actions.
    addresses: Vec<Address>,
}

/// An email address as it is encoded in records, in lower case. The surrounding bytes prevent a match within a longer
/// address.
#[derive(Clone, Debug)]
struct Address {
    /// The encoding in a field, with its length prefix.
    in_field: Vec<u8>,
    /// The encoding in a key, with its terminator.
    in_key: Vec<u8>,
    length: usize,
}

impl Address {
    fn of(address: &str) -> Self {
        let mut in_field = Vec::with_capacity(address.len() + 2);
        prost::encoding::encode_varint(address.len() as u64, &mut in_field);
        in_field.extend_from_slice(address.as_bytes());
        let in_key = [address.as_bytes(), &[0, 1]].concat().to_ascii_lowercase();
        Self { in_field: in_field.to_ascii_lowercase(), in_key, length: address.len() }
    }
}

impl Names {
    /// Returns the identifiers of an erasure in progress, or `None` if it is complete.
    pub(super) fn of(erased: &Stored<ErasedPeople>) -> Result<Option<Self>, Abort> {
        let Some(traces) = &erased.row.traces else { return Ok(None) };
        let id = |bytes: &[u8]| <[u8; 16]>::try_from(bytes).map_err(|_| Abort::corrupt("erased user"));
        let author = Some(&traces.user_name).filter(|name| !name.is_empty()).map(|name| format!("user {name}"));
        let own = traces.addresses.iter().filter(|address| !traces.shared.contains(address));
        Ok(Some(Self {
            id: UserId(id(&traces.id)?),
            called: erased.key.1,
            user_name: traces.user_name.clone(),
            applications: traces.applications.iter().map(|one| id(one).map(RequestId)).collect::<Result<_, _>>()?,
            places: traces.places.iter().filter_map(|place| place.parse().ok()).collect(),
            addresses: own.chain(&author).map(|text| Address::of(text)).collect(),
        }))
    }

    fn spelt(id: UserId) -> [Vec<u8>; 2] {
        [id.0.to_vec(), id.to_string().into_bytes()]
    }

    /// Whether the bytes of a record or key contain the user's id.
    pub(super) fn have_id(&self, bytes: &[u8]) -> bool {
        Self::spelt(self.id).iter().any(|id| memmem::find(bytes, id).is_some())
    }

    /// Whether the bytes contain an address that only this user has.
    pub(super) fn have_address(&self, bytes: &[u8]) -> bool {
        let small = bytes.to_ascii_lowercase();
        let has = |part: &[u8]| memmem::find(&small, part).is_some();
        self.addresses.iter().any(|address| has(&address.in_field) || has(&address.in_key))
    }

    /// Returns the bytes with the id replaced by the pseudonym and addresses masked: `mira@lab.example` becomes
    /// `xxxx@xxx.xxxxxxx`. All lengths are preserved, so that the record still decodes.
    pub(super) fn renamed(&self, bytes: &[u8]) -> Vec<u8> {
        let mut out = bytes.to_vec();
        for (old, new) in Self::spelt(self.id).iter().zip(Self::spelt(self.called)) {
            for place in memmem::find_iter(bytes, old) {
                if let Some(part) = out.get_mut(place..place + new.len()) {
                    part.copy_from_slice(&new);
                }
            }
        }
        let small = bytes.to_ascii_lowercase();
        for Address { in_field, length, .. } in &self.addresses {
            for place in memmem::find_iter(&small, in_field) {
                let end = place + in_field.len();
                let letters = out.get_mut(end - length..end).into_iter().flatten();
                letters.filter(|letter| !matches!(letter, b'@' | b'.')).for_each(|letter| *letter = b'x');
            }
        }
        out
    }
}
