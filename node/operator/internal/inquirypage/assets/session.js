// Keeps the officer's token, and shares it with the listener's other open tabs. A cookie would also reach every other
// port of this host, such as the public site.

const tabs = new BroadcastChannel("officer");
export const token = () => sessionStorage.getItem("token");
export const authorization = () => (token() ? { Authorization: `Bearer ${token()}` } : {});

// `session` fires "change" when another tab has supplied a token.
export const session = new EventTarget();

export function signIn(value) {
  sessionStorage.setItem("token", value);
  tabs.postMessage({ token: value });
}

function signOut() {
  sessionStorage.clear();
  location.reload();
}

tabs.onmessage = ({ data }) => {
  if (data.signOut) signOut();
  if (data.ask && token()) tabs.postMessage({ token: token() });
  if (data.token && data.token !== token()) {
    sessionStorage.setItem("token", data.token);
    session.dispatchEvent(new Event("change"));
  }
};
if (!token()) tabs.postMessage({ ask: true });

document.getElementById("sign-out").onclick = (event) => {
  event.preventDefault();
  tabs.postMessage({ signOut: true });
  signOut();
};
