//! Converts the parts of a user record, such as names and addresses, between API types and domain types.

use woad_admin_api::{JsonObject, user as wire};
use woad_identity::users::user::{self, Provenance};

/// An API type that has a counterpart in the domain's records.
pub(crate) trait RecordPart: Sized {
    type Record;

    fn from_record(record: &Self::Record) -> Self;
    fn to_record(&self) -> Self::Record;
}

/// Declares the fields that an API type and its counterpart in the record have in common. A field after `;` exists only
/// in the record; it gets its default here, and the domain fills it in.
macro_rules! impl_record_part {
    ($($part:ident: $record:ident { $($field:ident)* $(; $beside:ident)? })*) => {$(
        impl RecordPart for wire::$part {
            type Record = user::$record;

            fn from_record(record: &Self::Record) -> Self {
                Self { $($field: record.$field.clone(),)* }
            }

            fn to_record(&self) -> Self::Record {
                user::$record { $($field: self.$field.clone(),)* $($beside: Default::default(),)? }
            }
        }
    )*};
}

impl_record_part! {
    Name: NameParts { given family middle prefix suffix formatted }
    Email: Email { value kind display primary verified; provenance }
    Phone: Phone { value kind display primary }
    Photo: Photo { value kind display primary }
    Address: PostalAddress { formatted street locality region postal_code country kind primary }
    Enterprise: EnterpriseAttributes { employee_number cost_center organization division department manager manager_name }
    Role: ExternalRole { value kind display primary }
    Label: Label { prefix name value }
}

impl RecordPart for wire::Attribute {
    type Record = user::Attribute;

    fn from_record(record: &Self::Record) -> Self {
        Self { name: record.name.clone(), value: record.value.clone(), self_entered: record.is_self_entered() }
    }

    fn to_record(&self) -> Self::Record {
        let provenance = if self.self_entered { Provenance::SelfService.to_stored() } else { 0 };
        user::Attribute { name: self.name.clone(), value: self.value.clone(), provenance }
    }
}

/// Converts a user's attribute in a request body. Unless it is marked as self-entered, it confirms the value.
pub(super) fn to_user_attribute(JsonObject(attribute): &JsonObject<wire::Attribute>) -> user::Attribute {
    let provenance = if attribute.self_entered { Provenance::SelfService } else { Provenance::Administrator };
    user::Attribute { provenance: provenance.to_stored(), ..attribute.to_record() }
}

/// Converts a part of a record to its API type.
pub(crate) fn to_api_part<P: RecordPart>(record: &P::Record) -> P {
    P::from_record(record)
}

/// Converts the parts in a request body to their record type.
pub(crate) fn to_record_parts<P: RecordPart>(parts: &[JsonObject<P>]) -> Vec<P::Record> {
    parts.iter().map(|JsonObject(part)| part.to_record()).collect()
}
