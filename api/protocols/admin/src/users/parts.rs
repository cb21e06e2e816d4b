//! Converts the parts of a user record, such as names and addresses, between API types and domain types.

use woad_admin_api::{Object, user as wire};
use woad_identity::user;

/// An API type that has a counterpart in the domain's records.
pub(crate) trait Part: Sized {
    type Record;

    fn of(record: &Self::Record) -> Self;
    fn record(&self) -> Self::Record;
}

/// Declares the fields that an API type and its counterpart in the record have in common. A field after `;` exists only
/// in the record; it gets its default here, and the domain fills it in.
macro_rules! common {
    ($($part:ident: $record:ident { $($field:ident)* $(; $beside:ident)? })*) => {$(
        impl Part for wire::$part {
            type Record = user::$record;

            fn of(record: &Self::Record) -> Self {
                Self { $($field: record.$field.clone(),)* }
            }

            fn record(&self) -> Self::Record {
                user::$record { $($field: self.$field.clone(),)* $($beside: Default::default(),)? }
            }
        }
    )*};
}

common! {
    Name: Name { given family middle prefix suffix formatted }
    Email: Email { value kind display primary verified; provenance }
    Phone: Phone { value kind display primary }
    Photo: Photo { value kind display primary }
    Address: Address { formatted street locality region postal_code country kind primary }
    Enterprise: Enterprise { employee_number cost_center organization division department manager manager_name }
    Role: Role { value kind display primary }
    Attribute: Attribute { name value; provenance }
    Label: Label { prefix name value }
}

/// Converts a part of a record to its API type.
pub(crate) fn part<P: Part>(record: &P::Record) -> P {
    P::of(record)
}

/// Converts the parts in a request body to their record type.
pub(crate) fn parts<P: Part>(parts: &[Object<P>]) -> Vec<P::Record> {
    parts.iter().map(|Object(part)| part.record()).collect()
}
