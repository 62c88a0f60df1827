//! Compiles the `.proto` files: those of etcd to Rust types, those of Kubernetes to a descriptor set. It also
//! writes the OpenAPI schemas of the kinds. With `--check` it writes nothing, and fails if a committed file is out of date.

mod schemas;

use std::collections::BTreeMap;
use std::error::Error;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use protox::Compiler;

/// Contents by path in the repository.
type Files = BTreeMap<PathBuf, Vec<u8>>;

fn main() -> Result<ExitCode, Box<dyn Error>> {
    let only_checks = std::env::args().any(|argument| argument == "--check");
    std::env::set_current_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("../.."))?;
    let mut files = etcd_messages()?;
    let descriptors = compile("engine/kubernetes/api/proto", false)?.encode_file_descriptor_set();
    files.insert("engine/kubernetes/api/src/protobuf/kubernetes.binpb".into(), descriptors);
    files.insert("engine/kubernetes/kinds/src/schemas/k8s-openapi.txt".into(), schemas::lines().into_bytes());
    files.retain(|path, content| fs::read(path).ok().as_ref() != Some(content));
    for (path, content) in &files {
        if only_checks {
            eprintln!("{} is out of date: run `just protos`", path.display());
        } else {
            fs::write(path, content)?;
            println!("wrote {}", path.display());
        }
    }
    Ok(if only_checks && !files.is_empty() { ExitCode::FAILURE } else { ExitCode::SUCCESS })
}

/// Compiles all files of a folder, in the order of their names.
fn compile(folder: &str, keeps_comments: bool) -> Result<Compiler, Box<dyn Error>> {
    let mut paths =
        fs::read_dir(folder)?.map(|entry| Ok(entry?.path())).collect::<std::io::Result<Vec<_>>>()?;
    paths.sort();
    let mut compiler = Compiler::new([folder])?;
    compiler.include_imports(true).include_source_info(keeps_comments).open_files(paths)?;
    Ok(compiler)
}

/// Returns a Rust file for each package of etcd's API.
fn etcd_messages() -> Result<Files, Box<dyn Error>> {
    let descriptors = compile("engine/kubernetes/etcd/proto", true)?.file_descriptor_set();
    let output = tempfile::tempdir()?;
    prost_build::Config::new().bytes(["."]).out_dir(output.path()).compile_fds(descriptors)?;
    let mut files = Files::new();
    for entry in fs::read_dir(output.path())? {
        let entry = entry?;
        let path = Path::new("engine/kubernetes/etcd/src/grpc/generated").join(entry.file_name());
        files.insert(path, fs::read(entry.path())?);
    }
    Ok(files)
}
