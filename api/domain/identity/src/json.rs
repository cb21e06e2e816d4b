//! How members of JSON objects are read.

use serde::{Deserialize, Deserializer};

/// Reads a member that may be left out. Null is refused, since it could mean "unset" as well as "leave as it is".
pub(crate) fn given<'de, D: Deserializer<'de>, T: Deserialize<'de>>(from: D) -> Result<Option<T>, D::Error> {
    T::deserialize(from).map(Some)
}
