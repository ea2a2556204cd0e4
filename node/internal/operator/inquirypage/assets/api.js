// Requests to the node. The token stays in this tab, where the review page also finds it.

export function authorization() {
  const token = sessionStorage.getItem("token");
  return token ? { Authorization: `Bearer ${token}` } : {};
}

async function request(path, options) {
  const response = await fetch(`../v1/${path}`, { ...options, headers: authorization() });
  if (!response.ok) throw new Error((await response.json()).error);
  return response;
}

export async function post(path, body) {
  return (await request(path, { method: "POST", body: JSON.stringify(body) })).json();
}

// fileURL returns a local URL for an exhibit. The type must be one that a browser cannot run.
export async function fileURL(hash, type) {
  const content = await (await request(`exhibit-files/${hash}`)).blob();
  return URL.createObjectURL(new Blob([content], { type }));
}

// upload uses XMLHttpRequest, because fetch reports no progress.
export function upload(file, onProgress) {
  return new Promise((resolve, reject) => {
    const xhr = new XMLHttpRequest();
    xhr.open("POST", "../v1/exhibit-files");
    for (const [name, value] of Object.entries(authorization())) xhr.setRequestHeader(name, value);
    xhr.responseType = "json";
    xhr.upload.onprogress = (event) => onProgress(event.loaded / (event.total || 1));
    xhr.onloadend = () => {
      if (xhr.status === 200) resolve(xhr.response);
      else reject(new Error(xhr.response?.error ?? document.getElementById("stale").textContent));
    };
    xhr.send(file);
  });
}
