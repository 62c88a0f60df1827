//! `kubectl patch`.

use http::Method;
use labkit_api::canonical::sorted;
use labkit_api::patch::{merge_patch, strategic_merge_patch};
use labkit_api::protobuf::is_known;
use serde_json::Value;

use crate::changes;
use crate::command::shared::{DRY_RUN, FILES, LOCAL, OUTPUT, RECORD, SUBRESOURCE, field_manager};
use crate::command::{Command, Flag, Operands, run};
use crate::context::Kubectl;
use crate::error::{Result, error};
use crate::json::kind_of;
use crate::manifest::{decode_text, parse_json, parse_yaml};
use crate::output::{Printer, go_json, qualified_name};
use crate::selection::{Item, Selection};
use crate::server::PatchType;

pub(super) static COMMAND: Command = Command {
    name: "patch",
    summary: "Change fields of an object",
    usage: "(-f FILENAME | TYPE NAME) (-p PATCH | --patch-file FILE)",
    examples: r#"kubectl patch deployment web -p '{"spec": {"replicas": 2}}'
kubectl patch pod web --type=json -p '[{"op": "remove", "path": "/metadata/labels/tier"}]'"#,
    flags: &[
        &[
            Flag::string("patch", "The patch, in JSON or YAML.").letter('p'),
            Flag::string("patch-file", "The file with the patch."),
            Flag::string("type", "The type of the patch: strategic, merge or json.").default("strategic"),
        ],
        &[DRY_RUN, LOCAL, SUBRESOURCE, field_manager("kubectl-patch")],
        FILES,
        &[RECORD],
        OUTPUT,
    ],
    operands: Operands::Objects,
    run: run!(patch),
    ..Command::DEFAULT
};

async fn patch(kubectl: &Kubectl) -> Result {
    let kind = check_flags(kubectl)?;
    changes::check_flags(kubectl)?;
    let (text, printer) = (read_patch(kubectl)?, Printer::new(kubectl)?);
    let objects = Selection::from_flags(kubectl, &kubectl.operands).resolve(kubectl).await?;
    objects.for_at_least_one("patch", |item| patch_one(kubectl, &printer, item, kind, &text)).await
}

fn check_flags(kubectl: &Kubectl) -> Result<PatchType> {
    let flags = &kubectl.flags;
    let message = match (flags.string("patch").is_empty(), flags.string("patch-file").is_empty()) {
        (false, false) => "cannot specify --patch and --patch-file together",
        (true, true) => "must specify --patch or --patch-file containing the contents of the patch",
        _ if flags.bool("local") && !kubectl.operands.is_empty() => {
            "cannot specify --local and server resources"
        }
        _ => match flags.string("type").to_lowercase().as_str() {
            "" | "strategic" => return Ok(PatchType::Strategic),
            "merge" => return Ok(PatchType::Merge),
            "json" => return Ok(PatchType::Json),
            _ => &format!("--type must be one of [json merge strategic], not {:?}", flags.string("type")),
        },
    };
    Err(message.into())
}

/// Returns the patch as JSON. A text that starts like a JSON object is not checked, so the server reports its errors.
fn read_patch(kubectl: &Kubectl) -> Result<String> {
    let given = kubectl.flags.string("patch");
    let text = match kubectl.flags.string("patch-file") {
        "" => given.to_owned(),
        file => decode_text(
            &kubectl.read_file(file).map_err(|error| error.prefixed("unable to read patch file: "))?,
        ),
    };
    if text.trim_start().starts_with('{') {
        return Ok(text);
    }
    let patch = parse_yaml(&text).map_err(|cause| error!("unable to parse {given:?}: {cause}"))?;
    Ok(go_json(&sorted(&patch)))
}

async fn patch_one(
    kubectl: &Kubectl,
    printer: &Printer<'_>,
    item: Item,
    kind: PatchType,
    text: &str,
) -> Result {
    let patched = if changes::is_offline(kubectl) {
        patch_locally(item.object.clone(), kind, &parse_json(text)?)?
    } else {
        let request =
            kubectl.request(Method::PATCH, item.checked_path()?).body(kind.content_type(), text.to_owned());
        request.write_options().json().await.map_err(|error| match error.is("UnsupportedMediaType") {
            true => error!("{} is not supported by {}: {error}", kind.content_type(), item.resource.gvk),
            false => error,
        })?
    };
    kubectl.record_afterwards(&item).await?;
    if printer.prints_objects() || kubectl.flags.is_set("output") {
        return printer.print(&patched, "").await;
    }
    // Unlike other verbs, `patch` does not mention a dry run.
    let note = if patched == item.object { " (no change)" } else { "" };
    kubectl.println(format!("{} patched{note}", qualified_name(&patched))).await;
    Ok(())
}

/// Applies a patch without the server.
pub(super) fn patch_locally(mut object: Value, kind: PatchType, patch: &Value) -> Result<Value> {
    let gvk = kind_of(&object);
    match kind {
        PatchType::Json => {
            let operations: json_patch::Patch = serde_json::from_value(patch.clone())
                .map_err(|cause| error!("invalid JSON patch: {cause}"))?;
            json_patch::patch(&mut object, &operations).map_err(|cause| error!("{cause}"))?;
        }
        _ if !patch.is_object() => return Err("invalid JSON document".into()),
        PatchType::Strategic if is_known(&gvk) => {
            strategic_merge_patch(&gvk, &mut object, patch).map_err(|status| status.message)?;
        }
        PatchType::Strategic => {
            return Err(error!("strategic merge patch is not supported for {gvk} locally, try --type merge"));
        }
        PatchType::Merge | PatchType::Apply => merge_patch(&mut object, patch),
    }
    Ok(object)
}
