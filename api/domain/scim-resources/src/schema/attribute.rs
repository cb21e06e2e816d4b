//! Attributes and their characteristics (RFC 7643 §2.2, §7).

/// The data type of an attribute.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum AttributeType {
    /// A string.
    String,
    /// A boolean.
    Boolean,
    /// An integer.
    Integer,
    /// An RFC 3339 timestamp.
    DateTime,
    /// A URI that refers to one of these types.
    Reference(&'static [&'static str]),
    /// An object with these sub-attributes.
    Complex(&'static [Attribute]),
}

/// The `mutability` characteristic: whether clients may write an attribute.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mutability {
    /// Only the server writes it.
    ReadOnly,
    /// Clients may read and write it.
    ReadWrite,
    /// Clients may write it, but it is never returned.
    WriteOnly,
    /// Clients may set it once.
    Immutable,
}

/// The `returned` characteristic: when an attribute appears in a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReturnPolicy {
    /// Always, regardless of the requested attributes.
    Always,
    /// Never.
    Never,
    /// Unless it is excluded, or other attributes are requested.
    Default,
    /// Only when it is requested by name.
    Request,
}

/// Whether two resources may have the same value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Uniqueness {
    /// Values need not be unique.
    None,
    /// Values are unique within a realm.
    Server,
}

/// The definition of an attribute.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Attribute {
    /// The name, compared case-insensitively.
    pub name: &'static str,
    /// The data type.
    pub kind: AttributeType,
    /// Whether it is multi-valued.
    pub multi_valued: bool,
    /// A human-readable description.
    pub description: &'static str,
    /// Whether it always has a value.
    pub required: bool,
    /// Whether values are compared case-sensitively.
    pub case_exact: bool,
    /// Whether clients may write it.
    pub mutability: Mutability,
    /// When it appears in a response.
    pub returned: ReturnPolicy,
    /// Whether two resources may have the same value.
    pub uniqueness: Uniqueness,
    /// Suggested values.
    pub canonical_values: &'static [&'static str],
}

impl Attribute {
    const fn new(name: &'static str, kind: AttributeType, description: &'static str) -> Self {
        Self {
            name,
            kind,
            multi_valued: false,
            description,
            required: false,
            case_exact: false,
            mutability: Mutability::ReadWrite,
            returned: ReturnPolicy::Default,
            uniqueness: Uniqueness::None,
            canonical_values: &[],
        }
    }

    /// Defines a string attribute that clients may write.
    pub(super) const fn string(name: &'static str, description: &'static str) -> Self {
        Self::new(name, AttributeType::String, description)
    }

    /// Defines a boolean attribute.
    pub(super) const fn boolean(name: &'static str, description: &'static str) -> Self {
        Self::new(name, AttributeType::Boolean, description)
    }

    /// Defines an integer attribute.
    pub(super) const fn integer(name: &'static str, description: &'static str) -> Self {
        Self::new(name, AttributeType::Integer, description)
    }

    /// Defines a timestamp attribute.
    pub(super) const fn date_time(name: &'static str, description: &'static str) -> Self {
        Self::new(name, AttributeType::DateTime, description)
    }

    /// Defines a URI attribute.
    pub(super) const fn reference(
        name: &'static str,
        types: &'static [&'static str],
        description: &'static str,
    ) -> Self {
        Self { case_exact: true, ..Self::new(name, AttributeType::Reference(types), description) }
    }

    /// Defines an attribute with sub-attributes.
    pub(super) const fn complex(name: &'static str, subs: &'static [Self], description: &'static str) -> Self {
        Self::new(name, AttributeType::Complex(subs), description)
    }

    pub(super) const fn multi_valued(self) -> Self {
        Self { multi_valued: true, ..self }
    }

    /// Marks the attribute as always having a value.
    pub(super) const fn required(self) -> Self {
        Self { required: true, ..self }
    }

    /// Makes comparisons case-sensitive.
    pub(super) const fn case_exact(self) -> Self {
        Self { case_exact: true, ..self }
    }

    /// Allows only the server to write the attribute.
    pub(super) const fn read_only(self) -> Self {
        Self { mutability: Mutability::ReadOnly, ..self }
    }

    /// Allows the attribute to be written only once.
    pub(super) const fn immutable(self) -> Self {
        Self { mutability: Mutability::Immutable, ..self }
    }

    /// Makes the attribute write-only, so that it is never returned.
    pub(super) const fn secret(self) -> Self {
        Self { mutability: Mutability::WriteOnly, returned: ReturnPolicy::Never, case_exact: true, ..self }
    }

    /// Includes the attribute in every response.
    pub(super) const fn always_returned(self) -> Self {
        Self { returned: ReturnPolicy::Always, ..self }
    }

    /// Returns the attribute only when it is requested by name.
    pub(super) const fn returned_on_request(self) -> Self {
        Self { returned: ReturnPolicy::Request, ..self }
    }

    /// Requires values to be unique among resources.
    pub(super) const fn unique(self) -> Self {
        Self { uniqueness: Uniqueness::Server, ..self }
    }

    /// Sets the suggested values.
    pub(super) const fn with_canonical_values(self, canonical_values: &'static [&'static str]) -> Self {
        Self { canonical_values, ..self }
    }

    /// Returns the sub-attributes, which only a complex attribute has.
    #[must_use]
    pub const fn sub_attributes(&self) -> &'static [Self] {
        match self.kind {
            AttributeType::Complex(subs) => subs,
            _ => &[],
        }
    }

    /// Finds a sub-attribute by name, ignoring case.
    #[must_use]
    pub fn sub_attribute(&self, name: &str) -> Option<&'static Self> {
        self.sub_attributes().iter().find(|sub| sub.name.eq_ignore_ascii_case(name))
    }

    /// Returns whether this is a single-valued complex attribute whose sub-attributes are all optional.
    #[must_use]
    pub fn is_optional_object(&self) -> bool {
        !self.multi_valued && !self.sub_attributes().is_empty() && !self.sub_attributes().iter().any(|sub| sub.required)
    }

    /// Returns whether the attribute is read-only, so that values sent by clients are dropped.
    #[must_use]
    pub const fn is_read_only(&self) -> bool {
        matches!(self.mutability, Mutability::ReadOnly)
    }

    /// Returns whether the attribute holds a secret.
    #[must_use]
    pub const fn is_secret(&self) -> bool {
        matches!(self.mutability, Mutability::WriteOnly)
    }
}
