//! Generates the types of steps, faults and checks, and of verbs with a single string.

/// Generates a struct with common fields and one optional field per verb, the list of verb names, and the
/// method that returns the verb in use.
#[macro_export]
macro_rules! verbs {
    (
        $(#[$doc:meta])*
        pub struct $Name:ident ($what:literal) does $Verb:ident {
            $( $(#[$common_doc:meta])* pub $common:ident: $Common:ty, )*
        }
        verbs {
            $( $(#[doc = $verb_doc:literal])* $name:literal $field:ident: $Type:ty, )*
        }
    ) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Default, PartialEq, serde::Serialize, serde::Deserialize, schemars::JsonSchema)]
        #[serde(deny_unknown_fields, rename_all = "camelCase")]
        #[schemars(extend("x-one-of-fields" = {"what": $what, "fields": [$($name),*]}))]
        pub struct $Name {
            $( $(#[$common_doc])* pub $common: $Common, )*
            $(
                $(#[doc = $verb_doc])*
                #[serde(rename = $name, default, skip_serializing_if = "Option::is_none")]
                pub $field: Option<$Type>,
            )*
        }

        impl $Name {
            /// Names of all verbs, in order.
            pub const VERBS: &[&str] = &[$($name),*];

            pub fn verb_name(&self) -> &'static str {
                let (name, _) = self.verb();
                name
            }

            /// Returns the verb that is set.
            pub fn as_verb(&self) -> &dyn $Verb {
                let (_, verb) = self.verb();
                verb
            }

            /// Takes the verb of `other`, and keeps the common fields.
            pub fn set_verb(&mut self, other: $Name) {
                $( self.$field = other.$field; )*
            }

            /// Returns the verb that is set, with its name.
            pub fn verb(&self) -> (&'static str, &dyn $Verb) {
                $( if let Some(verb) = &self.$field { return ($name, verb); } )*
                unreachable!("the loader refuses a {} without a verb", $what)
            }
        }
    };
}

/// Generates a verb whose value is a single string.
#[macro_export]
macro_rules! text_verb {
    ($(#[$doc:meta])* $Name:ident, $schema:tt) => {
        $(#[$doc])*
        #[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
        pub struct $Name(pub String);

        impl schemars::JsonSchema for $Name {
            fn schema_name() -> std::borrow::Cow<'static, str> {
                stringify!($Name).into()
            }

            fn inline_schema() -> bool {
                true
            }

            fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
                schemars::json_schema!($schema)
            }
        }
    };
}
