//! Table columns of a kind, for `kubectl get`.

/// A column after NAME.
#[derive(Debug, Clone, Copy)]
pub struct Column {
    pub name: &'static str,
    /// `string` or `integer`.
    pub format: &'static str,
    pub description: &'static str,
    /// 0: always shown. 1: shown with `-o wide`.
    pub priority: u8,
}

impl Column {
    /// A text column.
    pub(crate) const fn text(name: &'static str, description: &'static str) -> Column {
        Column { name, format: "string", description, priority: 0 }
    }

    /// A number column.
    pub(crate) const fn number(name: &'static str, description: &'static str) -> Column {
        Column { name, format: "integer", description, priority: 0 }
    }

    /// A text column that is shown with `-o wide`.
    pub(crate) const fn wide(name: &'static str, description: &'static str) -> Column {
        Column { name, format: "string", description, priority: 1 }
    }
}

pub(crate) const AGE: Column = Column::text(
    "Age",
    "CreationTimestamp is a timestamp representing the server time when this object was created. It is not \
     guaranteed to be set in happens-before order across separate operations. Clients may not set this value. It \
     is represented in RFC3339 form and is in UTC.\n\nPopulated by the system. Read-only. Null for lists. More \
     info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#metadata",
);

/// The only column of kinds that define none.
pub(crate) const CREATED_AT: Column =
    Column::text("Created At", "When the object was created, in RFC 3339 form and in UTC.");
